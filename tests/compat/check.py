#!/usr/bin/env python3
"""Checks that a build has all that users of the last release rely on, and opens what users of any
release have stored.

    tests/compat/check.py [BUILD]       default: build

releases.txt lists the releases, oldest first. Each has a folder, which only record.py changes:

    stored/      all that its programs had stored
    state.txt    what a node knows that starts with these files
    files/       what users wrote: by_hand.*, which that node reads, and each other file that the
                 next release does not have in the same form
    chart*       values for its Helm chart, see chart.py

The last release's folder also has the other facts that surface.py describes. A fact that is no
longer true ends in "gone", or in what is so now. `differences` lists what was removed on purpose.
Options that are new must be in next/commands.txt.
"""
import glob
import os
import sys

import record
import surface


def fits(was: str, now: str) -> bool:
    """A value that was null, or is, has no type of its own."""
    return was == now or "null" in (was, now)


def find_faults(recorded: dict[str, surface.Facts], found: dict[str, surface.Facts]) -> list[str]:
    return [f"{kind}.txt: {subject}: {was}; now {found[kind].get(subject, 'gone')}"
            for kind, facts in recorded.items() for subject, was in facts.items()
            if not fits(was, found[kind].get(subject, "gone"))]


def check_user_files(build: str, release: str) -> list[str]:
    configs = set(glob.glob("files/*.yaml", root_dir=release)) - {"files/wrong.yaml"}
    lines = [f"lbctl check --offline {path}" for path in (*configs, "stored/lib/default.yaml")]
    if "files/full.yaml" in configs:
        lines += ["lbnode --check files/full.yaml", "lbbgp --check files/full.yaml"]
    statuses, _ = surface.look_at_commands(build, sorted(lines), release)
    return [f"{line}: {status}" for line, status in statuses.items() if status != "exit 0"]


def check_state(build: str, release: str) -> list[str]:
    recorded = {"state": surface.read_facts(release, "state")}
    found = surface.look_at_node(build, release, lambda facts: not find_faults(recorded, facts))
    return find_faults(recorded, found)


def check_all_facts(build: str, release: str) -> list[str]:
    recorded = {kind: record.read_promised(release, kind) for kind in surface.KINDS}
    of_node = {kind: recorded[kind] for kind in surface.OF_NODE}
    found = surface.look(build, release, list(recorded["commands"]),
                         lambda facts: not find_faults(of_node, facts))
    faults = find_faults(recorded, found)
    # On a busy machine lbctl may have had no answer in time.
    late = [line for line in recorded["commands"] if any(f".txt: {line}: " in f for f in faults)]
    commands, views = surface.look_at_commands(build, late, release)
    found["commands"] |= commands
    found["json"] |= views
    return find_faults(recorded, found)


def main() -> None:
    build = os.path.realpath(sys.argv[1] if len(sys.argv) > 1 else "build")
    surface.enter_namespaces()
    releases = surface.list_releases()
    faults = []
    for release in releases:
        check = check_all_facts if release == releases[-1] else check_state
        faults += [f"release {os.path.basename(release)}: {fault}"
                   for fault in check_user_files(build, release) + check(build, release)]
    faults += [f"next/commands.txt does not try {option}"
               for option in record.find_untried(build, record.read_lines())]
    print(*faults, sep="\n", end="\n" * bool(faults))
    sys.exit(bool(faults))


if __name__ == "__main__":
    main()
