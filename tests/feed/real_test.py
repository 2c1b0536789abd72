#!/usr/bin/env python3
"""Runs holdfast-feed against a real API server and a real Consul. It needs root.

real_test.py HOLDFAST-FEED [TEST]...

A TEST is Kubernetes or Consul, or one case, such as Consul.test_weights_and_maintenance.
"""
import json
import os
import random
import signal
import sys
import time
import unittest

from real_servers import (LEASE, NODES, SERVICES, SLICES, WORK, Agent, Api, Feed, addresses_of,
                          endpoint, isolate, metric, read, until)

ONLY_CONSUL = {test.split(".")[0] for test in sys.argv[2:]} == {"Consul"}
isolate({"consul": "consul"} | ({} if ONLY_CONSUL else {"kube-apiserver": "kubernetes-server"}))
PROGRAM = os.path.realpath(sys.argv.pop(1))
OPTIONS = ("--without-class", "--addresses=203.0.113.10-203.0.113.200,2001:db8::10/124",
           "--reserved=one=198.51.100.1")
api = None if ONLY_CONSUL else Api()
feeds = {} if ONLY_CONSUL else {name: Feed(PROGRAM, name, *OPTIONS) for name in "abc"}
consul_feeds = []


def holder():
    return api.call("GET", LEASE)["spec"].get("holderIdentity", "").split("_")[0]


def has_event(name, text):
    uid = api.call("GET", f"{SERVICES}/{name}")["metadata"]["uid"]
    found = api.call("GET", f"/api/v1/events?fieldSelector=involvedObject.uid={uid}")
    return any(text in event["message"] for event in found["items"])


def serve(name, annotations=None, **spec):
    api.add_service(name, annotations, **spec)
    return until(lambda: api.addresses(name))


def backends(pool):
    return [b["name"] + "-" * b.get("drained", False) for b in feeds["a"].pools()[pool]["backends"]]


def all_addresses():
    return {s["metadata"]["name"]: addresses_of(s) for s in api.call("GET", SERVICES)["items"]
            if s["spec"]["type"] == "LoadBalancer"}


class Kubernetes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        api.connection.close()  # the server has ended it while the cases of Consul ran
        for i in 1, 2, 3:
            api.add_worker(f"w{i}", f"192.0.2.1{i}", f"2001:db8:1::{i}")

    def tearDown(self):
        for name in all_addresses():
            api.call("DELETE", f"{SERVICES}/{name}")
        for feed in feeds.values():
            until(lambda feed=feed: not feed.pools())

    def test_dual_stack_with_two_protocols_and_affinity(self):
        v6, v4 = serve("dns", ipFamilyPolicy="RequireDualStack", ipFamilies=["IPv6", "IPv4"],
                       sessionAffinity="ClientIP",
                       ports=[{"name": p.lower(), "port": 53, "protocol": p}
                              for p in ("TCP", "UDP")])
        self.assertEqual((v6, v4), ("2001:db8::10", "203.0.113.10"))
        self.assertEqual(until(lambda: feeds["a"].services(v4)),
                         [("tcp", 53, "workers-client"), ("udp", 53, "workers-client")])
        pool = feeds["a"].pools()["workers-client-v6"]
        self.assertEqual((pool["affinity"], pool["check"]["port"], pool["backends"][0]["address"]),
                         ("client", 10256, "2001:db8:1::1"))
        until(lambda: has_event("dns", "assigned 203.0.113.10,2001:db8::10"))
        api.call("PATCH", f"{SERVICES}/dns", {"spec": {"ipFamilyPolicy": "SingleStack"}})
        until(lambda: api.addresses("dns") == [v6])

    def test_each_affinity_timeout_has_its_pool(self):
        serve("usual", sessionAffinity="ClientIP")
        for name in "brief", "short":
            address, = serve(name, sessionAffinity="ClientIP",
                             sessionAffinityConfig={"clientIP": {"timeoutSeconds": 60}})
            until(lambda address=address: feeds["a"].services(address))
        self.assertEqual({name: p["affinity_timeout"] for name, p in feeds["a"].pools().items()},
                         {"workers-client": 10800, "workers-client-60": 60})

    def test_fixed_shared_and_released_addresses(self):
        fixed = {"metallb.io/loadBalancerIPs": "198.51.100.1", "holdfast/allow-shared-ip": "k"}
        self.assertEqual(serve("http", fixed), ["198.51.100.1"])
        self.assertEqual(serve("https", fixed, ports=[{"port": 443}]), ["198.51.100.1"])
        api.add_service("twin", fixed)
        api.add_service("rival", loadBalancerIP="198.51.100.1")
        until(lambda: has_event("twin", "a port in common") and has_event("rival", "in use by"))
        api.call("DELETE", f"{SERVICES}/twin")
        api.call("DELETE", f"{SERVICES}/http")
        api.call("PATCH", f"{SERVICES}/https", {"spec": {"type": "ClusterIP"}})
        self.assertEqual(until(lambda: api.addresses("rival")), ["198.51.100.1"])
        api.call("PATCH", f"{SERVICES}/rival", {"spec": {"loadBalancerIP": "203.0.113.77"}})
        until(lambda: feeds["b"].services("203.0.113.77"))

    def test_wrong_services_harm_no_other(self):
        api.add_service("foreign", loadBalancerClass="example.net/other")
        api.call("PATCH", f"{SERVICES}/foreign/status",
                 {"status": {"loadBalancer": {"ingress": [{"ip": "203.0.113.10"}]}}})
        api.add_service("nul", {"holdfast/loadBalancerIPs": "x\0", "other": "\0"})
        api.add_service("outside", loadBalancerIP="192.0.2.99")
        api.add_service("nopool", {"metallb.universe.tf/address-pool": "é" * 99})
        self.assertEqual(serve("sctp", ports=[{"port": 9, "protocol": "SCTP"}]), ["203.0.113.11"])
        good, = serve("x" * 63, loadBalancerClass="holdfast", externalTrafficPolicy="Local")
        self.assertEqual(len(until(lambda: feeds["a"].services(good))[0][2]), 63)
        self.assertEqual(len(json.loads(feeds["a"].text())["services"]), 1)
        for name, text in (("nul", "is invalid"), ("outside", "not in any address pool"),
                           ("nopool", "no address pool named"), ("sctp", "only ports of TCP")):
            until(lambda name=name, text=text: has_event(name, text))

    def test_local_follows_pods_and_workers(self):
        api.add_worker("w4", "192.0.2.14")
        serve("all")
        serve("web", externalTrafficPolicy="Local")
        api.add_slice("web", [endpoint("w1", 1), endpoint("w1", 2, "terminating"),
                              endpoint("w2", 3, "terminating"), endpoint("w4", 4)])
        until(lambda: backends("default.web") == ["w1", "w2-", "w4"])
        self.assertEqual(feeds["a"].pools()["default.web"]["check"]["port"],
                         api.call("GET", f"{SERVICES}/web")["spec"]["healthCheckNodePort"])
        api.call("PATCH", f"{NODES}/w1", {"spec": {"unschedulable": True}})
        api.call("PATCH", f"{NODES}/w1/status",
                 {"status": {"conditions": [{"type": "Ready", "status": "False"}]}})
        api.call("PATCH", f"{NODES}/w3", {"metadata": {"labels": {
            "node.kubernetes.io/exclude-from-external-load-balancers": ""}}})
        api.call("DELETE", f"{NODES}/w4")
        until(lambda: backends("workers") + backends("default.web") == ["w1-", "w2", "w1", "w2-"])
        api.call("PATCH", f"{SLICES}/web", {"endpoints": [endpoint("w1", 5, "starting"),
                                                          endpoint("w2", 3, "terminating")]})
        until(lambda: backends("default.web") == ["w1-", "w2"])
        other = Feed(PROGRAM, "d", *OPTIONS, "--all-workers", "--instance=east",
                     '--each-pool={"check": {"fall": 2}}')
        pool = until(lambda: other.pools()["east.workers"])
        self.assertEqual((len(pool["backends"]), pool["check"]["fall"]), (3, 2))
        other.process.terminate()
        self.assertEqual(other.process.wait(), 0)

    def test_leaders_that_are_killed_paused_and_stopped(self):
        given = {}

        def check():
            now = {name: found[0] for name, found in all_addresses().items() if found}
            self.assertEqual(len(set(now.values())), len(now))
            self.assertEqual(now | given, now)
            given.update(now)
            return len(given)

        count = 0
        for number in [signal.SIGKILL] * 4 + [signal.SIGSTOP, signal.SIGTERM]:
            name = until(holder)
            moment = random.randrange(20)
            for i in range(20):
                api.add_service(f"s{count + i}")
                if i == moment:
                    feeds[name].process.send_signal(number)
            count += 20
            if number == signal.SIGSTOP:
                until(lambda name=name: holder() != name)
                feeds[name].process.send_signal(signal.SIGCONT)
            else:
                self.assertIn(feeds[name].process.wait(), (0, -signal.SIGKILL))
                if number == signal.SIGTERM:
                    self.assertNotEqual(holder(), name)
                feeds[name] = Feed(PROGRAM, name, *OPTIONS)
            until(lambda count=count: check() == count)
        until(lambda: len({feed.text() for feed in feeds.values()}) == 1)

    def test_server_that_is_away(self):
        address, = serve("before")
        until(lambda: feeds["a"].services(address))
        text = feeds["a"].text()
        api.process.kill()
        api.process.wait()
        feeds["a"].process.kill()
        feeds["a"] = Feed(PROGRAM, "a", *OPTIONS)
        until(lambda: "does not report changes of Services" in read(f"{WORK}/a.log"))
        self.assertEqual(feeds["a"].text(), text)
        api.start()
        other, = serve("after")
        until(lambda: feeds["a"].services(other))
        self.assertEqual((api.addresses("before"), other == address), ([address], False))

    def test_members_of_one_service(self):
        api.add_slice("pods", [endpoint("w1", 1), endpoint("w2", 2)])
        feed = Feed(PROGRAM, "pods", "--service=pods", "--namespace=default")
        self.assertIn("pod-2 10.244.0.3 100\n", until(feed.text))
        api.call("PATCH", f"{SLICES}/pods",
                 {"endpoints": [endpoint("w1", 1), endpoint("w2", 2, "terminating")]})
        until(lambda: "pod-2 10.244.0.3 100 drained\n" in feed.text())
        feed.process.terminate()
        self.assertEqual(feed.process.wait(), 0)


def within_a_minute(label, look):
    """Waits for a true result, and prints how long that took."""
    start = time.monotonic()
    until(look, 60)
    print(f"{label}: {time.monotonic() - start:.1f} s", end=" ... ", file=sys.stderr, flush=True)


class Consul(unittest.TestCase):
    def setUp(self):
        self.server = Agent("server", 1)
        self.addCleanup(self.server.stop)

    def add_client(self):
        client = Agent("client", 2, self.server)
        self.addCleanup(client.stop)
        return client

    def follow(self, agent, *options):
        feed = Feed(PROGRAM, f"web{len(consul_feeds)}", f"--consul={agent.url}", "--service=web",
                    *options)
        consul_feeds.append(feed.name)
        self.addCleanup(self.stop, feed)
        return feed

    def stop(self, feed):
        feed.process.terminate()
        self.assertEqual(feed.process.wait(), 0)

    def test_weights_and_maintenance(self):
        client = self.add_client()
        feed = self.follow(client)
        for i in 1, 2:
            client.register(i, Weights={"Passing": i, "Warning": 1})
        until(lambda: feed.text().endswith("client.web1 10.0.0.1 100\nclient.web2 10.0.0.2 200\n"))
        client.call("PUT", "agent/service/maintenance/web2?enable=true")
        client.call("PUT", "agent/service/deregister/web1")
        until(lambda: feed.text().splitlines()[1:] == ["client.web2 10.0.0.2 200 drained"])

    def test_tag_that_moves(self):
        client, odd = self.add_client(), "zoné=a&b c+d%20#/;?"
        client.register(1, Tags=["primary", odd])
        client.register(2, Tags=["replica", odd])
        client.register(3, Tags=["replica"])
        primary = self.follow(client, "--tag=primary")
        replicas = self.follow(client, "--tag=replica", f"--tag={odd}")
        until(lambda: (primary.members(), replicas.members()) == (["client.web1"], ["client.web2"]))
        client.register(1, Tags=["replica", odd])
        until(lambda: primary.status().endswith(": it reports no members\n"))
        self.assertEqual(primary.members(), ["client.web1"])
        client.register(2, Tags=["primary", odd])
        until(lambda: not primary.status())
        self.assertEqual(primary.members(), ["client.web2"])
        until(lambda: replicas.members() == ["client.web1"])

    def put_in_catalog(self, *numbers):
        """No agent owns these instances, so none registers them again after a loss of state."""
        for i in numbers:
            self.server.call("PUT", "catalog/register", {
                "Node": f"n{i}", "Address": f"10.0.0.{i}", "Service": {"Service": "web"}})

    def check_frozen(self, frozen, *asked):
        self.put_in_catalog(1)
        watched = {port: self.follow(agent, f"--metrics=127.0.0.1:{port}")
                   for port, agent in enumerate(asked, 9164)}

        def states():
            return {(feed.status().startswith("trouble="), metric(port, "holdfast_feed_reports"),
                     *feed.members()) for port, feed in watched.items()}

        until(lambda: states() == {(False, 1, "n1.web")})
        # After a change, each feed is known to have made a blocking query.
        self.put_in_catalog(2)
        until(lambda: states() == {(False, 1, "n1.web", "n2.web")})
        frozen.process.send_signal(signal.SIGSTOP)
        within_a_minute("frozen", lambda: states() == {(True, 0, "n1.web", "n2.web")})
        frozen.process.send_signal(signal.SIGCONT)
        within_a_minute("thawed", lambda: states() == {(False, 1, "n1.web", "n2.web")})

    def test_frozen_agent(self):
        client = self.add_client()
        self.check_frozen(client, client)

    def test_frozen_server(self):
        self.check_frozen(self.server, self.server, self.add_client())

    def follow_both_agents(self):
        """Returns a function that checks the members and the status of a feed at each agent."""
        both = [self.follow(self.server), self.follow(self.add_client())]
        return lambda *names: all(f.members() == list(names) and not f.status() for f in both)

    def raise_index(self):
        for i in range(200):
            self.server.call("PUT", "kv/filler", str(i))

    def test_restored_snapshot(self):
        have = self.follow_both_agents()
        self.put_in_catalog(1)
        snapshot = self.server.call("GET", "snapshot")
        self.raise_index()
        self.put_in_catalog(2)
        until(lambda: have("n1.web", "n2.web"))
        self.server.call("PUT", "snapshot", snapshot)
        within_a_minute("restored", lambda: have("n1.web"))
        self.put_in_catalog(3)
        within_a_minute("changed", lambda: have("n1.web", "n3.web"))

    def test_restart_with_empty_state(self):
        have = self.follow_both_agents()
        self.raise_index()
        self.put_in_catalog(1)
        until(lambda: have("n1.web"))
        self.server.stop()
        self.server.start()
        self.put_in_catalog(2)
        within_a_minute("restarted", lambda: have("n2.web"))


if not unittest.main(verbosity=2, exit=False, warnings="ignore").result.wasSuccessful():
    sys.exit("".join(read(f"{WORK}/{name}.log")[-2000:] for name in (*feeds, *consul_feeds)))
