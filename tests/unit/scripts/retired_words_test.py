#!/usr/bin/env python3
"""scripts/retired-words finds retired words in names, and nowhere else."""
import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[3] / "scripts/retired-words"


def check(text, name="file.c"):
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, name)
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        return subprocess.run([SCRIPT, name], cwd=folder, capture_output=True, text=True)


class RetiredWords(unittest.TestCase):
    def test_a_finding_has_the_line_and_the_replacement(self):
        done = check("/* one\n * two */\n#define PROBE_PATIENCE 1000\n")
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, "^file.c:3: PROBE_PATIENCE .* use timeout")

    def test_names_of_any_kind_are_rejected(self):
        for text in ("void take_frame(void);", "int hf_flows_turn(void);", "struct hf_notice;",
                     "x = s->way_back;", "f(a, news);", "int trial;", "uint64_t chance;",
                     "c = '\"'; int firm; c = '\"';"):
            with self.subTest(text):
                self.assertEqual(check(text).returncode, 1)

    def test_names_of_files_and_folders_are_rejected(self):
        for name in ("board.h", "cards/veth.c"):
            with self.subTest(name):
                self.assertEqual(check("", name).returncode, 1)

    def test_other_uses_pass(self):
        for text in ("/* take_frame */ // patience", 'hf_notice("a \\" trial");',
                     "int lookup, returns, takeover, second_chance;", "x = state->trial;",
                     "Holdfast__Notice n = HOLDFAST__NOTICE__INIT;", "m = bpf->maps.standings;"):
            with self.subTest(text):
                done = check(text)
                self.assertEqual((done.returncode, done.stderr), (0, ""))


if __name__ == "__main__":
    unittest.main()
