#!/usr/bin/env python3
"""lbctl's help, and what it says to a command line with a mistake.

usage: lbctl_help_test.py LBCTL
"""
import os
import re
import shlex
import subprocess
import sys
import unittest

LBCTL = os.path.abspath(sys.argv.pop(1))
BUILD = os.path.dirname(os.path.dirname(LBCTL))
TOP = os.path.join(os.path.dirname(os.path.realpath(__file__)), "../../..")
sys.path.insert(0, f"{TOP}/tests/compat")
import record  # noqa: E402

WRONG_USAGE = 2


def lbctl(line):
    """No daemon has this instance, so nothing can be changed."""
    return subprocess.run([LBCTL, *shlex.split(line)], capture_output=True, text=True,
                          env=os.environ | {"HOLDFAST_INSTANCE": "lbctl-help-test"})


def list_options(text):
    return re.findall(r"^  --([a-z-]+)", text, re.M)


def complete(line):
    """The words that bash offers for the last one."""
    script = f"""source {TOP}/packaging/completion/lbctl.bash
                 COMP_WORDS=({line}) COMP_CWORD={len(line.split()) - 1}
                 _lbctl; echo "${{COMPREPLY[@]}}" """
    path = f"{os.path.dirname(LBCTL)}:{os.environ['PATH']}"
    return subprocess.check_output(["bash", "-c", script], text=True,
                                   env=os.environ | {"PATH": path}).split()


COMMANDS = re.findall(r"^  ([a-z][a-z-]*)  ", lbctl("help all").stdout, re.M)
HELP = {command: lbctl(f"{command} --help").stdout for command in COMMANDS}


class Help(unittest.TestCase):
    def test_the_overview_is_short_and_names_every_command(self):
        text = lbctl("--help").stdout
        self.assertLessEqual(len(text.splitlines()), 45)
        self.assertGreater(len(COMMANDS), 40)
        self.assertEqual(set(COMMANDS) - set(re.findall(r"[a-z-]+", text)), set())
        self.assertLess(text.index("drain"), text.index("quic"))

    def test_all_ways_to_ask_give_the_same_help(self):
        for line in ("help", "-h", "-?", "--hel"):
            self.assertEqual(lbctl(line).stdout, lbctl("--help").stdout, line)
        for line in ("help drain", "--help drain", "drain -h", "help drain backend",
                     "--node status drain backend web1 --help"):
            result = lbctl(line)
            self.assertEqual((result.returncode, result.stdout), (0, HELP["drain"]), line)

    def test_no_command_is_wrong_usage(self):
        result = lbctl("")
        self.assertEqual((result.returncode, result.stdout), (WRONG_USAGE, ""))
        self.assertEqual(result.stderr, lbctl("--help").stdout)

    def test_version_is_a_command_too(self):
        self.assertIn("lbctl (Holdfast) ", lbctl("version").stdout)
        self.assertEqual(lbctl("version").stdout, lbctl("--version").stdout)

    def test_help_fits_a_terminal(self):
        for text in (lbctl("--help").stdout, lbctl("help all").stdout, *HELP.values()):
            self.assertEqual([line for line in text.splitlines() if len(line) > 79], [])

    def test_options_are_explained_for_their_command_alone(self):
        for command, text in HELP.items():
            self.assertTrue(text.startswith(f"Usage: lbctl {command}"), text)
            self.assertNotRegex(text, r"\b[Ww]ith (%s)[,:]" % "|".join(COMMANDS))
        self.assertNotRegex(HELP["drain"], "reload|apply|replace")

    def test_help_names_only_commands_and_options_that_exist(self):
        for text in HELP.values():
            for command, rest in re.findall(r"(?:`|[$|] )lbctl\s+([a-z-]+)([^`\n]*)", text):
                self.assertIn(command, COMMANDS)
                options = re.findall(r" --([a-z-]+)", rest)
                self.assertEqual(set(options) - set(list_options(HELP[command])), set())

    def test_the_compatibility_test_finds_what_it_does_not_try(self):
        untried = record.find_untried(BUILD, ["lbctl drain node a --force"])
        for missing in ("lbctl status", "lbctl drain --for", "lbctl drain -n", "lbctl --pid",
                        "lbhost --allow", "lbhost -a"):
            self.assertIn(missing, untried)
        self.assertNotIn("lbctl drain --force", untried)

    def test_bash_completes_commands_and_their_options(self):
        self.assertEqual(complete("lbctl sup"), ["support-bundle"])
        self.assertEqual(complete("lbctl drain backend web1 --fo"), ["--for", "--force"])
        self.assertEqual(complete("lbctl -i a status --fo"), [])
        self.assertEqual(complete("lbctl --in"), ["--instance"])
        self.assertEqual(complete("lbctl clients s"), ["service"])
        self.assertEqual(complete("lbctl clients --sort c"), ["connections"])


class Mistakes(unittest.TestCase):
    def refusal(self, line):
        result = lbctl(line)
        self.assertEqual((result.returncode, result.stdout), (WRONG_USAGE, ""), line)
        return result.stderr

    def test_a_similar_command_is_suggested(self):
        for word, meant in (("stauts", "status"), ("backend", "backends"), ("roll", "rollback"),
                            ("wiat", "wait"), ("catchup", "catch-up"), ("aply", "apply"),
                            ("resume", "undrain"), ("logs", "events"), ("config", "check")):
            self.assertIn(f"perhaps you mean `lbctl {meant}`", self.refusal(word))
        self.assertIn("`lbctl drain`", self.refusal("help drian"))

    def test_another_word_gets_no_suggestion(self):
        for word in ("nix", "able", "x", "''", "a" * 5000):
            self.assertIn("`lbctl --help`", self.refusal(word))

    def test_a_wrong_option_leads_to_the_right_one(self):
        self.assertIn("perhaps you mean --json", self.refusal("status --jsno"))
        self.assertIn("perhaps you mean --reason", self.refusal("drain node a --raeson=x"))
        for line in ("status --force", "status --f", "status --node", "status -x", "status all"):
            self.assertIn("`lbctl status --help`", self.refusal(line))

    def test_a_command_that_records_no_reason_refuses_one(self) -> None:
        self.assertIn("reload takes no --reason", self.refusal("reload --reason=x"))

    def test_a_bad_reason_or_author_is_named(self) -> None:
        for option, error in (("--reason=M\udce4rz", "reason is not valid UTF-8"),
                              ("--reason='a\tb'", "reason contains a control character"),
                              ("--reason=" + "ä" * 61, "reason is too long: it has 122 bytes"),
                              ("--by=\x1b", "by contains a control character")):
            self.assertIn(error, self.refusal(f"drain node a {option}"))

    def test_missing_and_surplus_words_show_the_usage(self):
        self.assertIn("lbctl drain backend|node|service NAME", self.refusal("drain web1"))
        self.assertIn("lbctl disable [backend] NAME", self.refusal("disable node lb1"))

    def test_a_backend_may_be_named_with_or_without_its_kind(self):
        for line, target in (("disable backend be1", "+/be1"), ("disable be1", "+/be1"),
                             ("disable backend", "+/backend"), ("activate backend a/b", "a/b"),
                             ("weight backend be1 5", "+/be1"), ("weight backend 5", "+/backend"),
                             ("disable -- -be1", "+/-be1")):
            self.assertIn(f'"about": "{target}"', lbctl(f"--json {line}").stdout, line)


if __name__ == "__main__":
    unittest.main()
