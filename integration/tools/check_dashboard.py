#!/usr/bin/env python3
"""Runs the dashboard's queries on a Prometheus, and checks that legends name nodes.

usage: check_dashboard.py DASHBOARD PROMETHEUS-URL NODE...
"""
import json
import re
import sys
import urllib.parse
import urllib.request

MAY_BE_EMPTY = {"Packets dropped, by reason"}


def query(url, expression):
    """Returns the labels of each series."""
    data = urllib.parse.urlencode({"query": expression.replace("$node", ".*")}).encode()
    with urllib.request.urlopen(f"{url}/api/v1/query", data, timeout=10) as answer:
        return [series["metric"] for series in json.load(answer)["data"]["result"]]


def check_target(url, title, target, nodes):
    found = query(url, target["expr"])
    labels = re.findall(r"{{(\w+)}}", target["legendFormat"])
    if not found and title not in MAY_BE_EMPTY:
        yield "no data"
    if "instance" in labels:
        yield "its legend has addresses"
    yield from (f"no label {name}" for name in labels if any(name not in one for one in found))
    if "node" in labels and {one.get("node") for one in found} != nodes:
        yield "it does not name all nodes"


def main():
    path, url, *nodes = sys.argv[1:]
    with open(path, encoding="utf-8") as file:
        panels = json.load(file)["panels"]
    faults = [f"{panel['title']}: {fault}" for panel in panels for target in panel["targets"]
              for fault in check_target(url, panel["title"], target, set(nodes))]
    print("\n".join(faults))
    sys.exit(bool(faults))


if __name__ == "__main__":
    main()
