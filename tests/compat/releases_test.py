#!/usr/bin/env python3
"""Differences between the records of releases, and the records that are reconstructed from them."""
import re
import subprocess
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


class DowngradeCheck(unittest.TestCase):
    """How it places versions. downgrade_test.py tests its verdicts, which takes minutes."""
    CHECK = releases.HERE.parent.parent / "packaging/downgrade/check"

    def place(self, version: str) -> str | None:
        with tempfile.NamedTemporaryFile("w") as options:
            print('LBHOST_OPTIONS="-I eth0"', file=options, flush=True)
            done = subprocess.run([self.CHECK, f"--options={options.name}", version],
                                  capture_output=True, text=True, check=False)
        found = re.search(r"A downgrade to (\w+)", done.stdout)
        self.assertTrue(found or done.returncode == 3, done)
        return found[1] if found else None

    def test_it_has_the_time_of_every_release(self) -> None:
        listed = re.findall(r"^ +(\w+) +[\d.]+ \d{14}'?$", self.CHECK.read_text(), re.M)
        self.assertEqual(listed, releases.list_names())

    def test_a_build_counts_as_the_release_before_it(self) -> None:
        for version, release in (("eeedc601", "70a8702e"),
                                 ("0.3.0+20270102.010624.eeedc601", "70a8702e"),
                                 ("0.2.0+20261229.120000.1234567-1", "c0cc5437"),
                                 ("0.4.0+20270104.120000.12345678", "70a8702e"),
                                 ("0.3.0+20270105.120000.12345678", "70a8702e"),
                                 ("0.4.0+20270105.120000.12345678", "1f2c6d9d"),
                                 ("0.5.0+20270108.120000.12345678", "1f2c6d9d"),
                                 ("0.5.0+20270109.120000.12345678", "a5f30e36")):
            self.assertEqual(self.place(version), release, version)

    def test_other_versions_are_unknown(self) -> None:
        for version in ("12345678", "0.3.1", "0.3.0+local", "9.9.9+20270105.120000.12345678",
                        "0.1.0+20261201.000000.12345678"):
            self.assertIsNone(self.place(version), version)


if __name__ == "__main__":
    unittest.main()
