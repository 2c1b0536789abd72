#!/usr/bin/env python3
"""scripts/setup and scripts/find-tool on imitations of other distributions."""
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

TOP = pathlib.Path(__file__).resolve().parents[3]
BPFTOOL = "echo 'Usage: bpftool gen skeleton FILE' >&2"
WRAPPER = "echo 'WARNING: bpftool not found for kernel 6.8.0-90' >&2; exit 2"


class Needs(unittest.TestCase):
    def setUp(self):
        """A system without apt that has all that the group `build` needs."""
        self.root = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        for name in ("setup", "find-tool", "common.sh", "packages.sh"):
            self.copy_script(f"scripts/{name}")
        for name in ("ninja", "gcc", "clang", "pkg-config", "protoc-gen-c"):
            self.fake(f"usr/bin/{name}", "true")
        self.fake("usr/bin/cmake", "echo cmake version 4.0.1")
        self.fake("usr/bin/id", "echo 0")
        self.fake("usr/sbin/bpftool", BPFTOOL)
        for name in ("chmod", "dirname", "flock", "grep", "rm", "sort", "tail", "uname"):
            (self.root / "usr/bin" / name).symlink_to(shutil.which(name))
        (self.root / "run").mkdir()

    def copy_script(self, name):
        """Its absolute paths then lead into the imitation."""
        text = (TOP / name).read_text()
        self.write(name, re.sub(r"(?<![\w!])(?=/(usr|run|s?bin)\b)", str(self.root), text))

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)

    def fake(self, name, commands):
        self.write(name, f"#!/bin/sh\n{commands}\n")

    def add_apt(self, candidate):
        self.fake("usr/bin/dpkg-query", "exit 1")
        self.fake("usr/bin/apt-cache", f"echo '  Candidate: {candidate}'")
        self.fake("usr/bin/apt-get", f'echo "$*" >{self.root}/apt')

    def installed(self):
        return (self.root / "apt").read_text().split("--no-install-recommends")[1].split()

    def call(self, script, *arguments, status=0):
        result = subprocess.run([self.root / "scripts" / script, *arguments], text=True,
                                env={"PATH": f"{self.root}/usr/bin:{self.root}/opt"},
                                stdin=subprocess.DEVNULL, capture_output=True)
        self.assertEqual(result.returncode, status, result.stderr)
        return (result.stdout + result.stderr).replace(str(self.root), "").strip()

    def test_goes_on_without_apt(self):
        self.assertEqual(self.call("setup", "build"), "")

    def test_names_all_that_is_missing_old_or_broken(self):
        self.fake("usr/bin/cmake", "echo cmake version 3.9.6")
        self.fake("usr/bin/pkg-config", 'case $2 in libuv*) exit 1; esac')
        self.fake("usr/sbin/bpftool", WRAPPER)
        said = self.call("setup", "build", "manual", status=1)
        self.assertEqual(re.findall(r"(\w.*?) +\(Debian", said),
                         ["program bpftool", "program cmake 3.20 or newer",
                          "library libuv >= 1.42, with headers", "program mkdocs"])

    def test_installs_only_what_is_missing(self):
        self.add_apt("7.1.0")
        (self.root / "usr/sbin/bpftool").unlink()
        self.call("setup", "build")
        self.assertEqual(self.installed(), ["bpftool"])
        self.assertFalse((self.root / "usr/sbin/policy-rc.d").exists())

    def test_installs_ubuntus_package(self):
        self.add_apt("(none)")
        self.fake("usr/sbin/bpftool", WRAPPER)
        self.call("setup", "build")
        self.assertEqual(self.installed(), ["linux-tools-generic"])

    def test_reports_failure_of_apt(self):
        self.add_apt("1.0")
        self.fake("usr/bin/apt-get", "echo no network; exit 100")
        self.assertRegex(self.call("setup", "manual", status=1), "no network\n.*program mkdocs")

    def test_finds_bpftool_behind_a_wrapper(self):
        self.fake("usr/sbin/bpftool", WRAPPER)
        for path in ("usr/lib/linux-tools/6.8.0-9-generic/bpftool",
                     "usr/lib/linux-tools/6.8.0-31-generic/bpftool", "opt/bpftool"):
            self.fake(path, BPFTOOL)
            self.assertEqual(self.call("find-tool", "bpftool"), f"/{path}")
        self.assertEqual(self.call("setup", "build"), "")

    def test_finds_a_clang_for_bpf(self):
        self.fake("usr/bin/clang", "exit 1")
        self.assertIn("no clang that works", self.call("find-tool", "clang", status=1))
        self.fake("opt/clang-18", "true")
        self.assertEqual(self.call("find-tool", "clang"), "/opt/clang-18")

    def test_refuses_an_unknown_group(self):
        self.assertIn("no group biuld", self.call("setup", "biuld", status=1))


unittest.main()
