#!/usr/bin/env python3
"""A change of keepalived.conf must change what `lbctl import` writes, or be in its report.

This knows no keyword. It changes the value in each line, and adds an unknown line to each block.

import_report_test.py [FILE...]      default: some of tests/golden/import/
"""
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

TOP = pathlib.Path(__file__).resolve().parents[3]
LBCTL = os.environ.get("LBCTL", TOP / "build/lbctl/lbctl")
NAMES = "times", "checks", "globals", "vrrp", "failures"


def translate(path, lines):
    """Returns the configuration, and the notes."""
    path.write_text("\n".join(lines))
    done = subprocess.run([LBCTL, "import", "keepalived", path, "--json"],
                          capture_output=True, text=True)
    return done.stdout, json.loads(done.stderr)


def find_blocks(lines):
    """The numbers of the lines whose blocks are open after these lines."""
    blocks = []
    for number, line in enumerate(lines, 1):
        for brace in re.findall("[{}]", re.sub('".*"|[#!].*', "", line)):
            blocks = blocks + [number] if brace == "{" else blocks[:-1]
    return blocks


def is_reported(notes, lines, number):
    blocks = find_blocks(lines[:number - 1])
    return any(note["line"] == number or (note["line"] in blocks and (
        note["verdict"] == "lost" or "left out;" in note["text"])) for note in notes)


def make_changes(lines):
    """Yields changed files, each with the number of its changed line."""
    for i, line in enumerate(lines):
        if re.fullmatch(r"\s*\w+\s+[\w./]+\s*", line):
            yield lines[:i] + [line.rstrip() + "1"] + lines[i + 1:], i + 1
        if re.fullmatch(r"[^#!]*{\s*", line):
            yield lines[:i + 1] + ["from_a_later_version 1"] + lines[i + 1:], i + 2


def find_silent_changes(source, path):
    lines = source.read_text(errors="replace").splitlines()
    before, _ = translate(path, lines)
    for changed, number in make_changes(lines):
        after, notes = translate(path, changed)
        if after and after == before and not is_reported(notes, changed, number):
            yield f"{source.name}:{number}: {changed[number - 1].strip()}"


def main():
    sources = sys.argv[1:] or [TOP / f"tests/golden/import/{name}.conf" for name in NAMES]
    with tempfile.TemporaryDirectory() as folder:
        silent = [line for source in sources for line in
                  find_silent_changes(pathlib.Path(source), pathlib.Path(folder, "k.conf"))]
    print(*silent, f"{len(silent)} changes are neither written nor reported", sep="\n")
    return bool(silent)


if __name__ == "__main__":
    sys.exit(main())
