#!/usr/bin/env python3
"""Records what users of a release rely on, for check.py, by the release's own build.

    tests/compat/record.py COMMIT       makes tests/compat/COMMIT, once

COMMIT is tried with the command lines and files of the last release, and with those in `next`:
commands.txt without exit statuses, files/ and chart/. Add new options and keys there first.

The folder of the release before then keeps only what users have stored (see check.py).
"""
import filecmp
import glob
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time

import chart
import surface

NEXT = f"{surface.HERE}/next"
TOP = os.path.dirname(os.path.dirname(surface.HERE))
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


def list_differences(key: str) -> list[str]:
    with open(f"{surface.HERE}/differences", encoding="utf-8") as file:
        return re.findall(rf"^{key}: *(.*)$", file.read(), re.M)


def read_promised(release: str, kind: str) -> surface.Facts:
    """The recorded facts, without what `differences` lists as removed."""
    gone = list_differences("gone")
    options = [entry.rpartition(" ") for entry in list_differences("option")]
    facts = {}
    for subject, value in surface.read_facts(release, kind).items():
        if any(re.match(pattern, subject) for pattern in gone):
            continue
        for command, _, option in options:
            subject = re.sub(rf"^({command}(?: .*)?) {option}[= ][^ :]+", r"\1", subject)
        facts[subject] = value
    return facts


def read_lines() -> list[str]:
    """The command lines of the next release."""
    with open(f"{NEXT}/commands.txt", encoding="utf-8") as file:
        return [*read_promised(surface.list_releases()[-1], "commands"), *file.read().splitlines()]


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


def copy_inputs(name: str, release: str) -> None:
    """Copies the last release's folder of this name, and that of `next` over it."""
    shutil.copytree(f"{surface.list_releases()[-1]}/{name}", f"{release}/{name}")
    if os.path.exists(f"{NEXT}/{name}"):
        shutil.copytree(f"{NEXT}/{name}", f"{release}/{name}", dirs_exist_ok=True)


def record_chart(helm: str, build: str, release: str) -> surface.Facts:
    source = f"{build}/../packaging/helm"
    copy_inputs("chart", release)
    shutil.copy(f"{source}/values.yaml", f"{release}/chart")
    return chart.look(helm, source, release)


def record(helm: str, build: str, commit: str, release: str) -> None:
    untried = find_untried(build, read_lines())
    if untried:
        sys.exit("error: next/commands.txt does not try these:\n" + "\n".join(untried))
    copy_inputs("files", release)
    with open(f"{release}/files/full.yaml", "wb") as full:
        subprocess.run(["git", "-C", TOP, "show", f"{commit}:docs/holdfast.yaml"], stdout=full,
                       check=True)
    store(build, release)
    found = look_until_settled(build, release, read_lines())
    found["chart"] = record_chart(helm, build, release)
    write_facts(release, found)


def reduce_to_stored(release: str, successor: str) -> None:
    """Removes all from a record that check.py reads only of the last release."""
    for kind in set(surface.KINDS) - {"state"}:
        os.remove(f"{release}/{kind}.txt")
    names = [name for name in os.listdir(f"{release}/files") if not name.startswith("by_hand.")]
    same, _, _ = filecmp.cmpfiles(f"{release}/files", f"{successor}/files", names, shallow=False)
    for name in same:
        os.remove(f"{release}/files/{name}")


def add_release(commit: str, release: str) -> None:
    """Makes the record the last release's, and empties `next`."""
    shutil.copytree(release, f"{surface.HERE}/{commit}")
    reduce_to_stored(surface.list_releases()[-1], release)
    with open(f"{surface.HERE}/releases.txt", "a", encoding="utf-8") as file:
        print(commit, file=file)
    shutil.rmtree(NEXT)
    os.mkdir(NEXT)
    open(f"{NEXT}/commands.txt", "wb").close()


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
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    commit = sys.argv[1]
    if os.path.exists(f"{surface.HERE}/{commit}"):
        sys.exit(f"error: {commit} is already recorded")
    build = subprocess.run([f"{TOP}/scripts/build-release", commit], stdout=subprocess.PIPE,
                           text=True, check=True).stdout.strip()
    helm = chart.find_helm()
    surface.enter_namespaces()
    with tempfile.TemporaryDirectory() as folder:
        record(helm, build, commit, f"{folder}/release")
        add_release(commit, f"{folder}/release")


if __name__ == "__main__":
    main()
