#!/usr/bin/env python3
"""The chart's configuration gives each worker the sessions of its rack, and BIRD accepts them.

usage: worker_config_test.py LBBGP
"""
import json
import os
import subprocess
import sys
import tempfile
import unittest

LBBGP = os.path.abspath(sys.argv.pop(1))
HERE = os.path.dirname(os.path.realpath(__file__))
FILTER = os.path.join(HERE, "../../../packaging/container/worker.jq")


def session(name, *selectors, **more):
    return {"name": name, "address": "192.0.2.1", "as": 64601, "local_as": 64512, **more,
            **({"nodeSelectors": selectors} if selectors else {})}


def rack(operator, *values):
    return {"matchExpressions": [{"key": "rack", "operator": operator, "values": values}]}


def configure(sessions, labels):
    chart = {"cluster": {"insecure": True}, "service_files": ["/services"],
             "bgp": {"local_as": 64512, "listen_port": 6179, "sessions": sessions}}
    return subprocess.check_output(
        ["jq", "-f", FILTER, "--arg", "interfaces", "lo", "--argjson", "labels",
         json.dumps(labels)], input=json.dumps(chart), text=True,
        env={**os.environ, "NODE_NAME": "worker1", "HOST_IPS": "192.0.2.21,2001:db8::21"})


class WorkerConfig(unittest.TestCase):
    def test_selectors_choose_the_sessions(self):
        sessions = [session("all"), session("a", {"matchLabels": {"rack": "a"}}),
                    session("in", rack("In", "b", "c")), session("not_in", rack("NotIn", "a")),
                    session("any", rack("Exists")),
                    session("either", rack("DoesNotExist"), rack("In", "a"))]
        for labels, names in (({"rack": "a"}, "all a any either"), ({}, "all not_in either"),
                              ({"rack": "b"}, "all in not_in any")):
            chosen = json.loads(configure(sessions, labels))["bgp"]["sessions"]
            self.assertEqual([s["name"] for s in chosen], names.split())

    def test_bird_accepts_each_kind_of_session(self):
        for more in ({}, {"local_as": 64601}, {"multihop": 2}, {"local_as": 64601, "multihop": 2},
                     {"address": "2001:db8::1", "source": "2001:db8::21", "multihop": 2}):
            with self.subTest(more), tempfile.NamedTemporaryFile("w") as file:
                file.write(configure([session("peer1", bfd=True, **more)], {}))
                file.flush()
                printed = subprocess.check_output(
                    [LBBGP, "--config", file.name, "--print-bird-conf", "--announce-only"],
                    text=True)
                self.assertIn("port 6179", printed)
                printed = printed.replace("/var/lib/holdfast/bgp", HERE)  # BIRD needs it to exist
                subprocess.run(["bird", "-p", "-c", "/dev/stdin"], input=printed, text=True,
                               check=True)


unittest.main()
