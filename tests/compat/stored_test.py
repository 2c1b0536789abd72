#!/usr/bin/env python3
"""What lbnode does with its own files, at the edges of its life and between versions.

    tests/compat/stored_test.py BUILD [TEST]...
"""
import grp
import os
import subprocess
import sys
import unittest

import surface

BEFORE = f"{surface.STORED}/default.before.yaml"


def read(path: str) -> str:
    with open(path, encoding="utf-8") as file:
        return file.read()


class Stored(unittest.TestCase):
    def setUp(self) -> None:
        """A node that starts with files of d90eb36, whose configuration was not confirmed."""
        surface.restore(f"{surface.HERE}/d90eb36")

    def start(self) -> surface.Node:
        node = surface.Node(BUILD)
        self.addCleanup(node.stop)
        return node

    def test_an_override_is_kept_though_lbnode_stops_at_once(self) -> None:
        node = self.start()
        node.order("drain backend kept/kept1")
        node.stop()
        self.assertTrue(surface.is_noticed("kept/kept1"))

    def test_a_former_configuration_of_a_later_version_is_not_put_back(self) -> None:
        """Neither at the start nor by an operator: the node could not start with it."""
        with open(BEFORE, "a", encoding="utf-8") as file:
            file.write("key_of_later: 1\n")
        text = read(surface.CONFIG)
        node = self.start()
        node.order("backends --here")
        self.assertEqual(read(surface.CONFIG), text)
        with open(BEFORE, "w", encoding="utf-8") as file:
            file.write(text + "key_of_later: 1\n")
        self.assertIn("key_of_later", node.ask("lbctl", "rollback", "--here", "--json"))
        self.assertEqual(read(surface.CONFIG), text)

    def test_a_node_reports_the_digest_by_which_status_compares_settings(self) -> None:
        """Also with a file that has neither node.set_up nor the section `announce`."""
        node = self.start()
        node.order("backends --here")
        self.assertNotEqual(int(node.view("nodes")["lbnode"]["shared"], 16), 0)

    def test_a_user_who_may_not_read_the_key_can_check_the_rest(self) -> None:
        """Only a key that syncd can't read needs a chown."""
        groups = f"{surface.WORK}/group"
        with open(groups, "w", encoding="utf-8") as file:
            file.write("holdfast-key:x:4242:\n")
        subprocess.run(["mount", "--bind", groups, "/etc/group"], check=True)
        self.addCleanup(subprocess.run, ["umount", "/etc/group"], check=True)
        os.chmod(surface.KEY, 0o640)
        for group, status in ((grp.getgrnam("holdfast-key").gr_gid, 0), (0, 2)):
            os.chown(surface.KEY, 0, group)
            done = subprocess.run(["./syncd", "--check", surface.CONFIG], cwd=f"{BUILD}/syncd",
                                  user=4243, group=4243, extra_groups=[], capture_output=True,
                                  text=True, check=False)
            self.assertEqual((done.returncode, "chown" in done.stderr), (status, bool(status)))


if __name__ == "__main__":
    surface.enter_namespaces()
    BUILD = os.path.realpath(sys.argv.pop(1))
    unittest.main(verbosity=2)
