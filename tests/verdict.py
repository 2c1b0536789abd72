#!/usr/bin/env python3
"""Ends a run of tests: names the known faults, and after them the new failures.

    tests/verdict.py [--excuse-known] ctest LIST LOG COMMAND
    tests/verdict.py --excuse-known part NAME LOG

ctest: LIST is what `ctest -N` has printed, and LOG what `ctest --output-on-failure` has.
COMMAND repeats a test if -R is added. part: LOG is of a part of .ci/slow that has failed.

--excuse-known: a failure that tests/known-faults describes does not make the exit status 1.
"""
import argparse
import dataclasses
import os
import re
import sys

KNOWN_FAULTS = os.path.join(os.path.dirname(os.path.realpath(__file__)), "known-faults")
RESULT = re.compile(r" *\d+/\d+ Test +#\d+: (\S+) \.*(.*?) +[\d.]+ sec")
OF_CTEST = re.compile(r" +Start +\d+: ")
SUMMARY = re.compile(r"\d+% tests passed, ")
LAST_LINES = 12


@dataclasses.dataclass
class Fault:
    test: str
    symptom: str
    output: str
    see: str

    def explains(self, test: str, output: list[str]) -> bool:
        """Only the end counts: a claim that has held is printed in the same words."""
        ending = "\n".join(line for line in output[-LAST_LINES:] if not line.startswith("PASS: "))
        return test == self.test and bool(re.search(self.output, ending))


def read(path: str) -> str:
    with open(path, encoding="utf-8", errors="replace") as file:
        return file.read()


def parse_faults(text: str) -> list[Fault]:
    text = re.sub(r"\n +", " ", re.sub(r"(?m)^#.*\n", "", text))
    faults = []
    for entry in filter(str.strip, text.split("\n\n")):
        fields = dict(re.findall(r"(?m)^(\w+): +(.+)", entry))
        try:
            faults.append(Fault(**fields))
        except TypeError:
            sys.exit(f"error: {KNOWN_FAULTS}: this entry needs test, symptom, output and see, "
                     f"and nothing else:\n{entry}")
    return faults


def parse_results(log: str) -> dict[str, tuple[str, list[str]]]:
    """The verdict and the output of each test that has ended."""
    results: dict[str, tuple[str, list[str]]] = {}
    output: list[str] = []
    for line in log.splitlines():
        if result := RESULT.match(line):
            output = []
            results[result[1]] = (result[2].strip("* "), output)
        elif SUMMARY.match(line):
            output = []
        elif line and not OF_CTEST.match(line):
            output.append(line)
    return results


def judge_ctest(listed: str, log: str) -> tuple[dict[str, list[str]], list[str]]:
    """The output of each test that has failed, and the tests that were skipped."""
    results = parse_results(log)
    failures, skipped = {}, []
    for test in re.findall(r"Test +#\d+: (\S+)", listed):
        verdict, output = results.get(test, ("No result", log.splitlines()))
        if verdict == "Skipped":
            skipped.append(test)
        elif verdict != "Passed":
            failures[test] = output if verdict == "Failed" else [*output, verdict]
    return failures, skipped


def report_known(faults: list[Fault], failures: dict[str, list[str]], excuses: bool) -> set[str]:
    """Returns the tests whose failures are excused."""
    excused = set()
    for fault in faults:
        if excuses and fault.explains(fault.test, failures.get(fault.test, [])):
            excused.add(fault.test)
            print(f"== known fault, met in this run: {fault.test}: {fault.symptom}")
        else:
            print(f"== listed in tests/known-faults: {fault.test}")
    return excused


def report_new(failures: dict[str, list[str]], command: str) -> None:
    for test, output in failures.items():
        print(f"\n== {test} ended with", *output[-LAST_LINES:], sep="\n")
    names = "|".join(map(re.escape, failures))
    print(f"\nerror: failed: {' '.join(failures)}")
    print(f"   to repeat: {command} -R '^({names})$'")


def main() -> None:
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--excuse-known", action="store_true")
    parser.add_argument("kind", choices=("ctest", "part"))
    parser.add_argument("subject")
    parser.add_argument("log")
    parser.add_argument("command", nargs="?", default="tests/run")
    options = parser.parse_args()
    faults, log = parse_faults(read(KNOWN_FAULTS)), read(options.log)

    if options.kind == "part":
        faults = [fault for fault in faults if fault.test == options.subject]
        sys.exit(not report_known(faults, {options.subject: log.splitlines()},
                                  options.excuse_known))

    failures, skipped = judge_ctest(read(options.subject), log)
    if skipped:
        print(f"== skipped, because something that they need is missing: {' '.join(skipped)}")
    excused = report_known(faults, failures, options.excuse_known)
    new = {test: output for test, output in failures.items() if test not in excused}
    if new:
        report_new(new, options.command)
        sys.exit(1)
    print("== no new failure" if excused else "== all tests passed")


if __name__ == "__main__":
    main()
