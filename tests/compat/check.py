#!/usr/bin/env python3
"""Checks that a build still has all that users of former releases rely on.

    tests/compat/check.py [BUILD]       default: build

Each release has a folder here, which is never edited: what its own build was found to do
(record.py), and what its programs had stored. surface.py tells what is looked at. A line that is no
longer true ends in "gone", or in what is so now. Options that are new must be in `next`.
A folder holds only the difference from the release before: see releases.py.
"""
import os
import re
import subprocess
import sys

import record
import releases
import surface


def fits(was: str, now: str) -> bool:
    """A value that was null, or is, has no type of its own."""
    return was == now or "null" in (was, now)


def find_faults(recorded: dict[str, surface.Facts], found: dict[str, surface.Facts]) -> list[str]:
    return [f"{kind}.txt: {subject}: {was}; now {found[kind].get(subject, 'gone')}"
            for kind, facts in recorded.items() for subject, was in facts.items()
            if not fits(was, found[kind].get(subject, "gone"))]


def find_lost_abbreviations(build: str, release: str) -> list[str]:
    """Beginnings of options that were unique in the release, and are ambiguous now."""
    lines = surface.read_facts(release, "commands")
    lost = []
    for program in surface.PROGRAMS:
        known = {"help", "usage", "version", "program-name"} | {
            option for line in lines if line.startswith(f"{program} ")
            for option in re.findall(r" --([a-z-]+)", line) if option != "nonsense"}
        for option in known - {"program-name"}:
            short = next((option[:i] for i in range(1, len(option))
                          if sum(other.startswith(option[:i]) for other in known) == 1), option)
            said = subprocess.run([os.path.join(build, surface.PROGRAMS[program]), f"--{short}",
                                   "--help", "--help"], capture_output=True, text=True, check=False)
            if "ambiguous" in said.stderr:
                lost.append(f"{program} --{short} was --{option}; now it is ambiguous")
    return lost


def check(build: str, release: str) -> list[str]:
    recorded = {kind: surface.read_facts(release, kind) for kind in surface.KINDS}
    of_node = {kind: recorded[kind] for kind in surface.OF_NODE}
    found = surface.look(build, release, list(recorded["commands"]),
                         lambda facts: not find_faults(of_node, facts))
    faults = find_faults(recorded, found)
    # On a busy machine lbctl may have had no answer in time.
    late = [line for line in recorded["commands"] if any(f".txt: {line}: " in f for f in faults)]
    commands, views = surface.look_at_commands(build, late, release)
    found["commands"] |= commands
    found["json"] |= views
    return find_faults(recorded, found) + find_lost_abbreviations(build, release)


def main() -> None:
    build = os.path.realpath(sys.argv[1] if len(sys.argv) > 1 else "build")
    surface.enter_namespaces()
    faults = [f"release {name}: {fault}" for name in releases.list_names()
              for fault in check(build, releases.unpack(name))]
    faults += [f"next/commands.txt does not try {option}"
               for option in record.find_untried(build, record.read_lines())]
    print(*faults, sep="\n", end="\n" * bool(faults))
    sys.exit(bool(faults))


if __name__ == "__main__":
    main()
