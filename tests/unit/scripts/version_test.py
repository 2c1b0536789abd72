#!/usr/bin/env python3
"""scripts/version in a checkout, an archive of it, and a copy."""
import os
import shutil
import subprocess
import tempfile
import unittest

TOP = os.path.join(os.path.dirname(os.path.realpath(__file__)), "../../..")
ME = ["-c", "user.name=test", "-c", "user.email=test@example.net"]


class Version(unittest.TestCase):
    def setUp(self):
        self.folder = tempfile.TemporaryDirectory()
        self.tree = os.path.join(self.folder.name, "tree")
        os.makedirs(os.path.join(self.tree, "scripts"))
        for name in ("scripts/version", "scripts/common.sh", ".gitattributes"):
            shutil.copy(os.path.join(TOP, name), os.path.join(self.tree, name))
        with open(os.path.join(self.tree, ".version"), "w") as version:  # as in a checkout
            version.write("$Format:%ct %h %D$\n")
        with open(os.path.join(self.tree, "CHANGELOG.md"), "w") as changes:
            changes.write("# Changes\n\n## Unreleased\n\n- new\n\n## 0.3.1\n\n- old\n\n## 0.3.0\n")
        self.git("init", "--quiet")
        self.git("add", "--all")
        self.commit("2026-12-22T03:09:17+02:00")
        self.hash = self.git("rev-parse", "--short", "HEAD").strip()

    def tearDown(self):
        self.folder.cleanup()

    def git(self, *arguments, **more):
        return subprocess.check_output(["git", *ME, "-C", self.tree, *arguments], text=True, **more)

    def commit(self, when):
        self.git("commit", "--quiet", "--allow-empty", "--message=test",
                 env=os.environ | {"GIT_COMMITTER_DATE": when})

    def version(self, tree=None):
        script = os.path.join(tree or self.tree, "scripts/version")
        return subprocess.check_output([script], text=True).strip()

    def archive(self):
        tree = os.path.join(self.folder.name, "archive")
        os.mkdir(tree)
        subprocess.run(["tar", "-x", "-C", tree], check=True,
                       input=subprocess.check_output(["git", "-C", self.tree, "archive", "HEAD"]))
        return tree

    def test_commit(self):
        self.assertEqual(self.version(), f"0.3.1+20261222.010917.{self.hash}")
        self.assertEqual(self.version(self.archive()), self.version())

    def test_release(self):
        self.git("tag", "v0.3.0")
        self.assertIn("+", self.version())
        self.git("tag", "v0.3.1")
        self.assertEqual(self.version(), "0.3.1")
        self.assertEqual(self.version(self.archive()), "0.3.1")

    def test_copy(self):
        shutil.rmtree(os.path.join(self.tree, ".git"))
        self.assertEqual(self.version(), "0.3.1")

    @unittest.skipUnless(shutil.which("dpkg"), "only dpkg knows its order of versions")
    def test_order(self):
        versions = ["0.3.1", self.version()]
        for when in ("2026-12-22T01:09:18Z", "2026-12-22T11:00:00Z", "2027-01-01T00:00:00Z"):
            self.commit(when)
            versions.append(self.version())
        versions.append("0.3.2")
        for older, newer in zip(versions, versions[1:]):
            subprocess.run(["dpkg", "--compare-versions", older, "lt", newer], check=True)


unittest.main()
