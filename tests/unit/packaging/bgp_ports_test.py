#!/usr/bin/env python3
"""A node's pod takes port 179 only for a session that needs it, and never from another program."""
import os
import subprocess
import tempfile
import unittest

HERE = os.path.dirname(os.path.realpath(__file__))
SCRIPT = os.path.join(HERE, "../../../packaging/container/bgp-ports.sh")

# `run SECONDS` lets time pass, and prints the ports of the sessions a and b.
WORLD = """
set -euf -o pipefail
source "$1"
PORT_IS_TAKEN=$2/taken a=Established b=Active listeners= absent=
unset SECONDS
SECONDS=0
list_sessions() { printf '%s\\n' "a 192.0.2.1 $a" "b 192.0.2.2 $b"; }
ss() { echo "$listeners"; }
ip() { echo "$absent"; }
run() {
    for _ in $(seq "$1"); do SECONDS=$((SECONDS + 1)); choose_ports || true; done
    printf 'protocol bgp %s {\\n local port 6179;\\n}\\n' a b | apply_ports | tr -dc '0-9;'
    echo
}
"""
USUAL, TRIED = "6179;6179;", "6179;179;"


def ports(story):
    with tempfile.TemporaryDirectory() as folder:
        return subprocess.check_output(["bash", "-c", WORLD + story, "-", SCRIPT, folder],
                                       text=True, stderr=subprocess.DEVNULL).split()


class Ports(unittest.TestCase):
    def test_a_session_keeps_the_port_on_which_it_came_up(self):
        self.assertEqual(ports("run 10; b=Established; run 10; a=Active b=Active; run 160"),
                         [TRIED] * 3)

    def test_a_trial_ends_and_is_repeated(self):
        self.assertEqual(ports("run 3; run 10; run 160; run 40"), [USUAL, TRIED, USUAL, TRIED])

    def test_a_network_plugin_may_restart(self):
        self.assertEqual(ports("listeners=bird; run 10; listeners=; run 20"), [USUAL] * 2)

    def test_a_dead_router_needs_no_port(self):
        self.assertEqual(ports("absent=FAILED; run 20"), [USUAL])

    def test_a_disabled_session_stays_so(self):
        self.assertEqual(ports("a=Down; run 20"), [USUAL])


unittest.main()
