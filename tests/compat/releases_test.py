#!/usr/bin/env python3
"""Differences between the records of releases, and the records that are reconstructed from them."""
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import releases

FIRST = {"commands.txt": b"a: exit 0\nb: exit 1\n", "files/a.txt": b"1\n", "stored/lib/b": b"\xff"}


class Differences(unittest.TestCase):
    def compare(self, after: releases.Files, difference: releases.Files) -> None:
        self.assertEqual(releases.diff_files(FIRST, after), difference)
        self.assertEqual(releases.patch_files(FIRST, difference), after)

    def test_an_equal_record_needs_no_files(self) -> None:
        self.compare(FIRST, {})

    def test_the_order_of_facts_is_ignored(self) -> None:
        after = FIRST | {"commands.txt": b"b: exit 1\na: exit 0\n"}
        self.assertEqual(releases.diff_files(FIRST, after), {})

    def test_a_changed_fact_is_dropped_and_added(self) -> None:
        self.compare(FIRST | {"commands.txt": b"a: exit 0\nb: exit 2\n"},
                     {"commands.txt": b"- b: exit 1\nb: exit 2\n"})

    def test_new_and_changed_files_are_stored_whole(self) -> None:
        files = {"files/a.txt": b"1\n- 2\n", "stored/empty": b"", "chart.txt": b"c: made\n"}
        self.compare(FIRST | files, files)

    def test_dropped_files_are_listed(self) -> None:
        self.compare({"files/a.txt": b"1\n"}, {"dropped": b"commands.txt\nstored/lib/b\n"})

    def test_dropping_an_unknown_line_or_file_is_an_error(self) -> None:
        with self.assertRaisesRegex(ValueError, "a: exit 1"):
            releases.patch_files(FIRST, {"commands.txt": b"- a: exit 1\n"})
        with self.assertRaisesRegex(KeyError, "files/c"):
            releases.patch_files(FIRST, {"dropped": b"files/c\n"})


class History(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.object(releases, "HERE", self.folder))
        (self.folder / "releases.txt").write_bytes(b"first\n")
        releases.write_folder(self.folder / "first", FIRST)

    def test_each_appended_release_is_reconstructed(self) -> None:
        records = {"smaller": {"commands.txt": b"a: exit 0\n"}, "again": FIRST, "equal": FIRST}
        for name, files in records.items():
            releases.write_folder(self.folder / f"{name}.full", files)
            releases.append(name, f"{self.folder}/{name}.full")
        (self.folder / "equal").rmdir()  # git keeps no empty folder
        for name, files in records.items():
            self.assertEqual(releases.read_folder(Path(releases.unpack(name))), files)

    def test_next_inherits_only_inputs(self) -> None:
        (self.folder / "first/files/full.yaml").touch()
        releases.write_folder(self.folder / "next", {"commands.txt": b"- a\nc\n", "files/c": b""})
        self.assertEqual(releases.reconstruct("next"),
                         {"commands.txt": b"b\nc\n", "files/a.txt": b"1\n", "files/c": b""})
        releases.clear_next()
        self.assertEqual(releases.reconstruct("next"),
                         {"commands.txt": b"a\nb\n", "files/a.txt": b"1\n"})


class Repository(unittest.TestCase):
    def test_every_folder_is_listed(self) -> None:
        folders = {path.parent.name for path in releases.HERE.glob("*/*.txt")}
        self.assertEqual(folders - set(releases.list_names()), {"next"})


if __name__ == "__main__":
    unittest.main()
