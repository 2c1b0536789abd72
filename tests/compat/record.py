#!/usr/bin/env python3
"""Records what users of a release rely on, for check.py, by the release's own build.

    tests/compat/record.py COMMIT [EARLIER]      makes tests/compat/COMMIT, once

The folder gets the difference from the newest recorded release, and releases.txt gets a line.

EARLIER names that release if COMMIT has the same options, keys and stored files. COMMIT is then
tried with the command lines and files of EARLIER, and the folder gets only the added facts.

New options and keys are to be added to `next`, as command lines and files. Without EARLIER, they
move from there into the record.
"""
import glob
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time

import chart
import releases
import surface

HERE = os.path.dirname(os.path.realpath(__file__))
TOP = os.path.dirname(os.path.dirname(HERE))
# One needs a terminal, the other takes as long as the machine's logs are.
UNTRIED = {"top", "support-bundle"}
OPERATOR = ("drain backend web/web1 --by ann --reason 'new disk'", "weight web/web2 50 --by bob",
            "disable by_hand/web5 --by ann", "drain service 203.0.113.11 --by ann --here")


def write_config(release: str, weight: int, path: str = surface.CONFIG) -> None:
    with open(f"{release}/files/node.yaml", encoding="utf-8") as file:
        text = file.read()
    with open(path, "w", encoding="utf-8") as file:
        file.write(text.replace("192.0.2.23, weight: 100", f"192.0.2.23, weight: {weight}"))


def store(build: str, release: str) -> None:
    """Has the release's programs store all that they do, and keeps it."""
    os.mkdir(surface.WORK)
    write_config(release, 100)
    for path in glob.glob(f"{release}/files/by_hand.*") + glob.glob(f"{release}/files/kept.*"):
        shutil.copy(path, surface.WORK)
    for step in ("", "add", "promote", "add"):
        subprocess.run([os.path.join(build, surface.PROGRAMS["syncd"]), "keygen", surface.KEY,
                        *step.split()], check=True)
    node = surface.Node(build)
    surface.wait_for("the feed", lambda: os.path.exists(f"{surface.WORK}/feed/members"))
    shutil.copy(f"{surface.WORK}/feed/members", surface.FED)
    surface.wait_for("all members", lambda: "backend fed/n22.web" in node.look_at_state(""))
    surface.wait_for("all VIPs", lambda: "VIP 203.0.113.15" in node.look_at_state(""))
    for command in OPERATOR:
        node.order(command)
    surface.wait_for("overrides on disk", lambda: all(
        surface.is_noticed(target) for target in ("web/web1", "web/web2", "by_hand/web5")))
    write_config(release, 90, f"{surface.WORK}/applied.yaml")
    node.order(f"apply {surface.WORK}/applied.yaml")
    surface.wait_for("the apply on disk",
                     lambda: os.path.exists(f"{surface.STORED}/default.applied"))
    write_config(release, 80)
    node.order("reload --confirm 3600")
    node.stop()
    shutil.copytree(surface.STORED, f"{release}/stored/lib",
                    ignore=shutil.ignore_patterns("*.conf"))
    for path in (surface.KEY, surface.FED, surface.WAY_BACK):
        shutil.copy(path, f"{release}/stored")


def read_lines() -> list[str]:
    with open(f"{releases.unpack('next')}/commands.txt", encoding="utf-8") as file:
        return file.read().splitlines()


def ask_for_help(build: str, line: str) -> str:
    program, *words = line.split()
    return subprocess.run([os.path.join(build, surface.PROGRAMS[program]), *words],
                          stdout=subprocess.PIPE, text=True, check=True).stdout


def list_options(text: str) -> list[str]:
    """lbctl prints `--name=ARGUMENT, -n`, and the other programs `-n, --name=ARGUMENT`."""
    rows = re.findall(r"^ {2,6}(?:(-\w), )?(--[a-z-]+)(?:\S*, (-\w))?", text, re.M)
    return [option for row in rows if row[1] not in ("--usage", "--help", "--version")
            for option in row if option]


def find_untried(build: str, lines: list[str]) -> list[str]:
    """Options and commands that no line tries."""
    helps = {program: ask_for_help(build, f"{program} --help") for program in surface.PROGRAMS}
    helps["lbctl"] = ask_for_help(build, "lbctl help all")
    for command in set(re.findall(r"^  ([a-z][a-z-]*)  ", helps["lbctl"], re.M)) - UNTRIED:
        helps[f"lbctl {command}"] = ask_for_help(build, f"lbctl {command} --help")

    def lines_of(command: str) -> str:
        return "\n".join(line for line in lines if f"{line} ".startswith(f"{command} "))

    def is_tried(command: str, option: str) -> bool:
        """A short option is the same in all commands of a program."""
        scope = command if option.startswith("--") else command.split()[0]
        return bool(re.search(rf" {option}\b", lines_of(scope)))

    untried = [command for command in helps if not lines_of(command)]
    untried += [f"{command} {option}" for command, text in helps.items()
                for option in list_options(text) if not is_tried(command, option)]
    return sorted(untried)


def record_chart(helm: str, build: str, release: str) -> surface.Facts:
    source = f"{build}/../packaging/helm"
    shutil.copytree(f"{releases.unpack('next')}/chart", f"{release}/chart")
    shutil.copy(f"{source}/values.yaml", f"{release}/chart")
    return chart.look(helm, source, release)


def record(helm: str, build: str, commit: str, release: str) -> None:
    untried = find_untried(build, read_lines())
    if untried:
        sys.exit("error: next/commands.txt does not try these:\n" + "\n".join(untried))
    shutil.copytree(f"{releases.unpack('next')}/files", f"{release}/files")
    with open(f"{release}/files/full.yaml", "wb") as full:
        subprocess.run(["git", "-C", TOP, "show", f"{commit}:docs/holdfast.yaml"], stdout=full,
                       check=True)
    store(build, release)
    found = look_until_settled(build, release, read_lines())
    found["chart"] = record_chart(helm, build, release)
    write_facts(release, found)
    releases.append(commit, release)
    releases.clear_next()


def record_additions(build: str, commit: str, earlier: str, release: str) -> None:
    base = releases.unpack(earlier)
    found = look_until_settled(build, base, list(surface.read_facts(base, "commands")))
    shutil.copytree(base, release)
    for kind, facts in found.items():
        write_facts(release, {kind: facts | surface.read_facts(base, kind)})
    releases.append(commit, release)


def look_until_settled(build: str, release: str, lines: list[str]) -> dict[str, surface.Facts]:
    last: list[tuple[float, dict[str, surface.Facts]]] = []

    def is_settled(facts: dict[str, surface.Facts]) -> bool:
        """Nothing has changed for five seconds."""
        now = {kind: dict(facts[kind]) for kind in surface.OF_NODE}
        if not last or last[0][1] != now:
            last[:] = [(time.monotonic(), now)]
        return time.monotonic() - last[0][0] > 5

    return surface.look(build, release, lines, is_settled)


def write_facts(release: str, found: dict[str, surface.Facts]) -> None:
    for kind, facts in found.items():
        with open(f"{release}/{kind}.txt", "w", encoding="utf-8") as file:
            file.writelines(f"{subject}: {value}\n" for subject, value in facts.items())


def main() -> None:
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    names = releases.list_names()
    if sys.argv[1] in names:
        sys.exit(f"error: {sys.argv[1]} is already recorded")
    if len(sys.argv) == 3 and sys.argv[2] != names[-1]:
        sys.exit(f"error: EARLIER must be the newest recorded release, {names[-1]}")
    build = subprocess.run([f"{TOP}/scripts/build-release", sys.argv[1]], stdout=subprocess.PIPE,
                           text=True, check=True).stdout.strip()
    if len(sys.argv) == 3:
        surface.enter_namespaces()
        with tempfile.TemporaryDirectory() as folder:
            record_additions(build, sys.argv[1], sys.argv[2], f"{folder}/release")
    else:
        helm = chart.find_helm()
        surface.enter_namespaces()
        with tempfile.TemporaryDirectory() as folder:
            record(helm, build, sys.argv[1], f"{folder}/release")


if __name__ == "__main__":
    main()
