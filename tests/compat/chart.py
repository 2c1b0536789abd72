#!/usr/bin/env python3
"""Checks that values which were written for a release's Helm chart work with today's.

    tests/compat/chart.py

A release's chart.txt says which objects its chart made of each file in chart/, and which values
reached them, directly or in a ConfigMap that they mount. Today's chart gets the release's defaults,
as by `helm upgrade --reuse-values`.
Exit status 77: there is no Helm.
"""
import glob
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from typing import Any, Iterator

import surface

TOP = os.path.dirname(os.path.dirname(surface.HERE))


def find_helm() -> str:
    found = subprocess.run([f"{TOP}/scripts/from-conda", "helm", "kubernetes-helm"], text=True,
                           stdout=subprocess.PIPE, check=False)
    if found.returncode:
        sys.exit(found.returncode)
    return f"{found.stdout.strip()}/helm"


def list_values(path: str, value: Any) -> Iterator[tuple[str, str]]:
    """The texts and numbers in a value, with their paths."""
    if isinstance(value, (dict, list)):
        for key, member in value.items() if isinstance(value, dict) else enumerate(value):
            yield from list_values(f"{path}.{key}", member)
    elif not isinstance(value, bool):
        yield path, str(value)


def describe(helm: str, chart: str, values_file: str) -> surface.Facts:
    made = subprocess.check_output([helm, "template", "lb", chart, "-f", values_file], text=True)
    with open(values_file, encoding="utf-8") as file:
        values = list(list_values("", json.load(file)))
    objects = {f"{names[1]} {names[2]}": text for text in made.split("\n---\n")
               if (names := re.search(r"^kind: (\w+).*?\bname: \"?([\w.-]+)", text, re.M | re.S))}
    facts = {}
    for name, text in objects.items():
        mounted = re.findall(r"configMap: \{name: ([\w.-]+)\}", text)
        text += "".join(objects.get(f"ConfigMap {other}", "") for other in mounted)
        subject = f"{os.path.basename(values_file)}: {name}"
        facts[subject] = "made"
        facts |= {f"{subject}: {path}": "used" for path, value in values if value in text}
    return facts


def look(helm: str, chart: str, release: str) -> surface.Facts:
    facts: surface.Facts = {}
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(chart, folder, dirs_exist_ok=True)
        shutil.copy(f"{release}/chart/values.yaml", folder)
        for values_file in sorted(glob.glob(f"{release}/chart/*.json")):
            facts |= describe(helm, folder, values_file)
    return facts


def without_hash(subject: str) -> str:
    """A Job can't be changed, so its name ends with a hash of its pod, and so of the version."""
    return re.sub(r"(: Job \S+)-[0-9a-f]{8}\b", r"\1", subject)


def main() -> None:
    helm = find_helm()
    faults = []
    for release in surface.list_releases():
        if not os.path.exists(f"{release}/chart.txt"):
            continue
        found = set(map(without_hash, look(helm, f"{TOP}/packaging/helm", release)))
        faults += [f"release {os.path.basename(release)}: {subject} is no longer {was}"
                   for subject, was in surface.read_facts(release, "chart").items()
                   if without_hash(subject) not in found]
    sys.exit("\n".join(faults) or 0)


if __name__ == "__main__":
    main()
