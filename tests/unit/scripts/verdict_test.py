#!/usr/bin/env python3
"""tests/verdict.py, with a real ctest whose tests pass, fail, crash and time out."""
import os
import shutil
import subprocess
import sys
import tempfile
import unittest

TESTS = os.path.join(os.path.dirname(os.path.realpath(__file__)), "../..")
FAULTS = """# A comment.
test:    lab.old
symptom: resets, which need
    two lines
output:  failed: no reset
see:     tests/run
"""


class Verdict(unittest.TestCase):
    def setUp(self):
        self.folder = tempfile.mkdtemp()
        self.addCleanup(shutil.rmtree, self.folder)
        shutil.copy(f"{TESTS}/verdict.py", self.folder)
        self.write("known-faults", FAULTS)

    def write(self, name, text):
        with open(f"{self.folder}/{name}", "w", encoding="utf-8") as file:
            file.write(text)

    def run_here(self, *words):
        return subprocess.run(words, cwd=self.folder, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT)

    def judge(self, scripts, *options, only="."):
        self.write("CTestTestfile.cmake", "".join(
            f'add_test({name} sh -c "{script}")\n'
            f"set_tests_properties({name} PROPERTIES SKIP_RETURN_CODE 77 "
            f"TIMEOUT {1 if 'sleep' in script else 100})\n" for name, script in scripts.items()))
        self.write("list", self.run_here("ctest", "-N").stdout)
        self.write("log", self.run_here("ctest", "--output-on-failure", "-R", only).stdout)
        return self.run_here(sys.executable, "verdict.py", *options, "ctest", "list", "log", "run")

    def test_a_failure_comes_last_with_its_command(self):
        done = self.judge({"a": "echo broke && false", "b": "true"})
        self.assertEqual(done.returncode, 1)
        self.assertTrue(done.stdout.endswith(
            "== a ended with\nbroke\n\nerror: failed: a\n   to repeat: run -R '^(a)$'\n"))

    def test_only_passing_and_skipping_are_good(self):
        self.assertEqual(self.judge({"a": "true", "b": "exit 77"}).returncode, 0)
        for script in ("kill -SEGV $$", "exec sleep 60"):
            self.assertEqual(self.judge({"a": script}).returncode, 1)

    def test_a_test_without_a_result_has_failed(self):
        self.assertIn("error: failed: b\n", self.judge({"a": "true", "b": "true"}, only="a").stdout)

    def test_a_known_fault_is_excused_only_on_request(self):
        scripts = {"lab.old": "echo error: failed: no reset && false"}
        done = self.judge(scripts, "--excuse-known")
        self.assertEqual(done.returncode, 0)
        self.assertIn("met in this run: lab.old: resets, which need two lines", done.stdout)
        self.assertEqual(self.judge(scripts).returncode, 1)

    def test_another_symptom_or_another_test_is_new(self):
        for scripts in ({"lab.old": "echo PASS: failed: no reset && false"},
                        {"lab.new": "echo error: failed: no reset && false"}):
            self.assertEqual(self.judge(scripts, "--excuse-known").returncode, 1)

    def test_a_part_is_excused_by_its_own_entry(self):
        self.write("log", "error: failed: no reset\n")
        for part, status in (("lab.old", 0), ("other", 1)):
            done = self.run_here(sys.executable, "verdict.py", "--excuse-known", "part", part,
                                 "log")
            self.assertEqual(done.returncode, status)

    def test_an_incomplete_entry_is_refused(self):
        self.write("known-faults", "test: a\n")
        self.assertIn("this entry needs", self.judge({"a": "true"}).stdout)

    def test_the_real_list_can_be_read(self):
        shutil.copy(f"{TESTS}/known-faults", self.folder)
        self.assertEqual(self.judge({"a": "true"}).returncode, 0)


if __name__ == "__main__":
    unittest.main()
