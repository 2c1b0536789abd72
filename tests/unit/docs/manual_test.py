#!/usr/bin/env python3
"""The manual's links lead somewhere, its recipes are valid, and it has each alert and command.

usage: manual_test.py LBCTL
"""
import glob
import os
import re
import subprocess
import sys
import unittest

LBCTL = os.path.abspath(sys.argv.pop(1))
os.chdir(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../../.."))
PAGES = glob.glob("*.md") + glob.glob("docs/**/*.md", recursive=True)


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def lbctl(*words):
    return subprocess.run([LBCTL, *words], capture_output=True, text=True)


def prose(path):
    return re.sub(r"```.*?```", "", read(path), flags=re.S)


def anchors(path):
    titles = re.findall(r"^#+ (.*)", prose(path), re.M)
    return {re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-") for title in titles}


def links(page):
    for link in re.findall(r"\]\((?!https?:)([^)]+)\)", prose(page)):
        path, _, anchor = link.partition("#")
        yield os.path.normpath(os.path.join(os.path.dirname(page), path)) if path else page, anchor


class Manual(unittest.TestCase):
    def test_links_lead_somewhere(self):
        broken = [(page, path, anchor) for page in PAGES for path, anchor in links(page)
                  if not os.path.exists(path) or (anchor and anchor not in anchors(path))]
        self.assertEqual(broken, [])

    def test_each_page_is_in_the_contents_and_on_the_site(self):
        pages = set(glob.glob("docs/*/*.md"))
        on_site = {"docs/" + page for page in re.findall(r"\S+/\S+\.md", read("mkdocs.yml"))}
        self.assertEqual(pages - set(dict(links("docs/README.md"))), set())
        self.assertEqual(on_site, pages)

    def test_pages_that_the_code_names_exist(self):
        sources = [path for folder in "bgp feed lbctl lbhost lbnode lib syncd".split()
                   for path in glob.glob(f"{folder}/**/*.[ch]", recursive=True)]
        named = {page for path in sources + glob.glob("packaging/*.service")
                 for page in re.findall(r"\bdocs/[\w/-]+\.md", read(path))}
        self.assertTrue(named)
        self.assertEqual(named - set(PAGES), set())

    def test_recipes_are_valid_and_shown_whole(self):
        examples = glob.glob("examples/*.yaml")
        self.assertTrue(examples)
        for example in examples:
            result = lbctl("check", "--offline", example)
            name = os.path.splitext(os.path.basename(example))[0]
            self.assertEqual((result.returncode, result.stderr), (0, ""), example + result.stdout)
            self.assertIn(read(example), read(f"docs/recipes/{name}.md"))

    def test_each_alert_links_to_its_paragraph(self):
        rules = read("packaging/prometheus/holdfast.rules.yml")
        alerts = [name.lower() for name in re.findall(r"alert: (\w+)", rules)]
        linked = re.findall(r"runbook: /usr/share/doc/holdfast/operation/alerts.md#(\w+)", rules)
        titles = anchors("docs/operation/alerts.md")
        self.assertEqual(linked, alerts)
        self.assertEqual({title for title in titles if title.startswith("holdfast")}, set(alerts))

    def test_metrics_are_those_of_the_code(self):
        subprocess.run(["scripts/metrics-page", "--check"], check=True)

    def test_each_command_is_listed(self):
        commands = re.findall(r"^  ([a-z][a-z-]*)  ", lbctl("help", "all").stdout, re.M)
        page = read("docs/reference/commands.md")
        self.assertIn("status", commands)
        self.assertEqual([name for name in commands if f"`{name}`" not in page], [])


if __name__ == "__main__":
    unittest.main()
