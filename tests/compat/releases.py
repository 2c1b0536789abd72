#!/usr/bin/env python3
"""Stores each release's record as its difference from the release before, and reconstructs it.

    tests/compat/releases.py RELEASE FOLDER      writes the full record to a new folder

releases.txt lists the releases, oldest first. The first one's folder is a full record. The folder
of a later one holds only what differs:

    KIND.txt                   added lines, and "- LINE" for each dropped one
    files/, chart/, stored/    new and changed files, whole
    dropped                    paths of dropped files, one a line

The order of the lines in KIND.txt has no meaning, and is not preserved.

`next` is a difference too, and is edited by hand. It holds only inputs: files/, chart/, and
commands.txt without exit statuses.
"""
import atexit
import functools
import shutil
import sys
import tempfile
from pathlib import Path

Files = dict[str, bytes]  # by path, relative to a release's folder

HERE = Path(__file__).resolve().parent
DROPPED_FILES = "dropped"
DROP_MARK = b"- "
FROM_SOURCES = ("files/full.yaml", "chart/values.yaml")  # each release brings its own


def list_names() -> list[str]:
    """Oldest first."""
    return (HERE / "releases.txt").read_text(encoding="utf-8").split()


def read_folder(folder: Path) -> Files:
    return {str(path.relative_to(folder)): path.read_bytes()
            for path in sorted(folder.rglob("*")) if path.is_file()}


def write_folder(folder: Path, files: Files) -> None:
    folder.mkdir()
    for path, content in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_bytes(content)


def holds_facts(path: str) -> bool:
    return "/" not in path and path.endswith(".txt")


def join_lines(lines: list[bytes]) -> bytes:
    return b"".join(line + b"\n" for line in lines)


def diff_lines(before: bytes, after: bytes) -> bytes:
    old, new = before.splitlines(), after.splitlines()
    dropped = [DROP_MARK + line for line in old if line not in new]
    added = [line for line in new if line not in old]
    return join_lines(dropped + added)


def patch_lines(before: bytes, difference: bytes) -> bytes:
    lines = before.splitlines()
    for line in difference.splitlines():
        if not line.startswith(DROP_MARK):
            lines.append(line)
        elif (dropped := line.removeprefix(DROP_MARK)) in lines:
            lines.remove(dropped)
        else:
            raise ValueError(f"cannot drop '{dropped.decode()}': the release before lacks it")
    return join_lines(lines)


def diff_files(before: Files, after: Files) -> Files:
    difference = {}
    for path, content in after.items():
        if holds_facts(path) and path in before:
            if lines := diff_lines(before[path], content):
                difference[path] = lines
        elif content != before.get(path):
            difference[path] = content
    if dropped := [path.encode() for path in before if path not in after]:
        difference[DROPPED_FILES] = join_lines(dropped)
    return difference


def patch_files(before: Files, difference: Files) -> Files:
    files = dict(before)
    for path, content in difference.items():
        if path == DROPPED_FILES:
            for dropped in content.decode().splitlines():
                del files[dropped]
        elif holds_facts(path):
            files[path] = patch_lines(before.get(path, b""), content)
        else:
            files[path] = content
    return files


def select_inputs(record: Files) -> Files:
    """The part of a record that `next` inherits."""
    inputs = {path: content for path, content in record.items()
              if path.startswith(("files/", "chart/")) and path not in FROM_SOURCES}
    commands = [line.rpartition(b": ")[0] for line in record["commands.txt"].splitlines()]
    return inputs | {"commands.txt": join_lines(commands)}


def reconstruct(name: str) -> Files:
    names = list_names()
    if name == "next":
        return patch_files(select_inputs(reconstruct(names[-1])), read_folder(HERE / "next"))
    files: Files = {}
    for release in names[:names.index(name) + 1]:
        files = patch_files(files, read_folder(HERE / release))
    return files


@functools.cache
def unpack(name: str) -> str:
    """A folder of this name with the full record. It is removed when the program exits."""
    parent = Path(tempfile.mkdtemp(prefix="holdfast-compat-"))
    atexit.register(shutil.rmtree, parent)
    write_folder(parent / name, reconstruct(name))
    return str(parent / name)


def append(name: str, folder: str) -> None:
    """Stores the full record in the folder as the newest release."""
    before = reconstruct(list_names()[-1])
    write_folder(HERE / name, diff_files(before, read_folder(Path(folder))))
    with open(HERE / "releases.txt", "a", encoding="utf-8") as file:
        print(name, file=file)


def clear_next() -> None:
    shutil.rmtree(HERE / "next")
    write_folder(HERE / "next", {"commands.txt": b""})


if __name__ == "__main__":
    if len(sys.argv) != 3 or sys.argv[1] not in (*list_names(), "next"):
        sys.exit(__doc__)
    write_folder(Path(sys.argv[2]), reconstruct(sys.argv[1]))
