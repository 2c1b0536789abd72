#!/usr/bin/env python3
"""Runs holdfast-feed against a server that plays scripts, with all faults that the APIs allow.

feed_test.py HOLDFAST-FEED [TEST]...

Nothing here sleeps: when a request comes, the answer before it has been dealt with, so the script
compares the member file then. What happens within an answer shows in the feed's log.
"""
import ctypes
import os
import pwd
import signal
import socket
import ssl
import struct
import subprocess
import sys
import tempfile
import threading
import unittest

from server import Script, Server

SECONDS = 60
PROGRAM = sys.argv.pop(1)
LIBC = ctypes.CDLL(None)
PIDFD_GETFD = 438  # pidfd_getfd(2), which has no function in libc
IN_OPEN, IN_MOVED_TO = 0x20, 0x80  # inotify(7)


def pod(name, address, state="ready"):
    return {"addresses": [address], "targetRef": {"kind": "Pod", "name": name},
            "conditions": {"ready": state == "ready", "serving": state != "dead",
                           "terminating": state != "ready"}}


def endpoint_slice(name, version, *endpoints):
    return {"kind": "EndpointSlice", "apiVersion": "discovery.k8s.io/v1",
            "metadata": {"name": name, "resourceVersion": version,
                         "labels": {"kubernetes.io/service-name": "web"}},
            "addressType": "IPv4", "endpoints": list(endpoints),
            "ports": [{"name": "http", "port": 80, "protocol": "TCP"}]}


def slices(version, *items, more=""):
    return {"kind": "EndpointSliceList", "apiVersion": "discovery.k8s.io/v1",
            "metadata": {"resourceVersion": version, "continue": more}, "items": list(items)}


def event(kind, thing):
    return {"type": kind, "object": thing}


def status(code, message):
    return {"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": code,
            "message": message}


LISTS = {"watch": None, "labelSelector": "kubernetes.io/service-name=web"}


def watches(version):
    return {"watch": "1", "allowWatchBookmarks": "true", "resourceVersion": version}


ONE, TWO, THREE = (f"web-{i} 10.0.0.{i} 100" for i in (1, 2, 3))
A = endpoint_slice("web-a", "5", pod("web-1", "10.0.0.1"))
B = endpoint_slice("web-b", "6", pod("web-2", "10.0.0.2"))


def trouble(text):
    return f"trouble=its source does not report web: {text}\n"


def connections_of(pid):
    """Copies of a process's TCP sockets."""
    process = os.pidfd_open(pid)
    for name in os.listdir(f"/proc/{pid}/fd"):
        if os.readlink(f"/proc/{pid}/fd/{name}").startswith("socket:"):
            with socket.socket(fileno=LIBC.syscall(PIDFD_GETFD, process, int(name), 0)) as found:
                if found.family == socket.AF_INET:
                    yield found
    os.close(process)


def give_up(number, _):
    """An error like others, so that the test cleans up, and is the last one."""
    raise RuntimeError(f"ended by {signal.Signals(number).name}")


class Feed(unittest.TestCase):
    def setUp(self):
        signal.alarm(SECONDS)
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name
        self.file = self.path("web.members")
        self.launcher = []
        self.user = []
        if os.geteuid() == 0:
            os.chown(self.folder, pwd.getpwnam("nobody").pw_uid, -1)
            self.user = ["--user", "nobody"]

    def path(self, name):
        return os.path.join(self.folder, name)

    def write(self, name, text):
        """As secrets change in a pod: by a rename."""
        with open(self.path("next"), "w") as file:
            file.write(text)
        os.chmod(self.path("next"), 0o644)
        os.rename(self.path("next"), self.path(name))
        return self.path(name)

    def start(self, steps, *options, tls=None):
        self.script = Script(steps, self.file)
        server = Server(self.script, tls)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        source = "--consul" if "consul" in self.id() else "--kubernetes"
        self.feed = subprocess.Popen(
            [*self.launcher, PROGRAM, source, server.url, "--service", "web", "--file", self.file,
             *self.user, *options], stderr=subprocess.PIPE, text=True)
        self.addCleanup(self.stop, self.feed)

    def stop(self, feed):
        feed.terminate()
        feed.communicate()
        self.assertEqual(feed.returncode, 0)

    def follow(self, steps, *options):
        """Runs the whole script."""
        self.start(steps, *options)
        self.script.wait_for_end()
        self.assertEqual(self.script.faults, [])

    def wait_for_log(self, text):
        """The alarm ends a wait that is in vain."""
        for line in self.feed.stderr:
            if text in line:
                return
        self.fail(f"the feed ended without a word of \"{text}\"")

    def watch_folder(self, mask):
        """Returns an iterator over the names of the files that have such inotify events."""
        events = os.fdopen(LIBC.inotify_init1(os.O_CLOEXEC), "rb")
        self.addCleanup(events.close)
        self.assertGreater(LIBC.inotify_add_watch(events.fileno(), self.folder.encode(), mask), 0)

        def read_name():
            *_, length = struct.unpack("iIII", events.read(16))
            return events.read(length).rstrip(b"\0").decode()

        return iter(read_name, None)

    def test_kubernetes_with_all_faults(self):
        self.follow([
            {"members": None, "expect": LISTS, "status": 500, "send": [status(500, "not yet")]},
            {"members": None, "expect": LISTS, "send": [slices("10", A, more="p2")]},
            {"members": None, "expect": {"continue": "p2"}, "status": 410,
             "send": [status(410, "the token is too old")]},
            {"members": None, "expect": LISTS | {"continue": None},
             "send": [slices("11", A, more="p2")]},
            {"members": None, "expect": {"continue": "p2"}, "send": [slices("11", B)]},
            # A change, a drain and a bookmark, after which the server ends the watch.
            {"members": [ONE, TWO], "expect": watches("11"), "send": [
                event("ADDED", endpoint_slice("web-c", "12", pod("web-3", "10.0.0.3"))),
                event("MODIFIED", endpoint_slice("web-a", "13", pod("web-1", "10.0.0.1", "ends"))),
                event("BOOKMARK", {"kind": "EndpointSlice", "metadata": {"resourceVersion": "20"}}),
            ]},
            # Gone as a status, and as an event.
            {"members": [ONE + " drained", TWO, THREE], "expect": watches("20"), "status": 410,
             "send": [status(410, "too old resource version")]},
            {"members": [ONE + " drained", TWO, THREE], "expect": LISTS, "send": [slices("30", A)]},
            {"members": [ONE], "expect": watches("30"),
             "send": [event("ERROR", status(410, "too old resource version"))]},
            {"members": [ONE], "expect": LISTS, "send": [slices("40", A, B)]},
            # The stream is cut within an event.
            {"members": [ONE, TWO], "expect": watches("40"), "cut": True,
             "send": [event("DELETED", A), '{"type": "DELETED", "object": {"metad']},
            {"members": [TWO], "expect": LISTS, "send": ["<html>"]},
            # No members are none that count.
            {"members": [TWO], "expect": LISTS, "send": [slices("50")]},
            {"members": [TWO], "expect": watches("50"), "send": [event("ADDED", A)]},
            {"members": [ONE], "expect": watches("5"), "send": [event("DELETED", A)]},
            {"members": [ONE], "expect": watches("5"), "stay": True},
        ])

    def test_kubernetes_while_the_watch_goes_on(self):
        self.start([{"send": [slices("1", A)]}, {"stay": True, "send": [event("ADDED", B)]}])
        self.wait_for_log("2 members")
        self.assertEqual(self.script.look_at_members(), [ONE, TWO])
        self.assertEqual(os.stat(self.file).st_mode & 0o777, 0o644)

    def test_kubernetes_with_a_file_that_somebody_deletes(self):
        self.start([{"send": [slices("1", A)]}, {"stay": True}])
        self.wait_for_log("1 members")
        os.unlink(self.file)
        self.wait_for_log("1 members")
        self.assertEqual(self.script.look_at_members(), [ONE])

    def test_kubernetes_status_follows_each_answer(self):
        self.follow([
            {"report": None, "status": 500, "send": ["one"]},
            {"report": trouble("it answers with status 500: one"), "status": 503, "send": ["two"]},
            {"report": trouble("it answers with status 503: two"), "send": [slices("1", A)]},
            {"report": "", "members": [ONE], "send": [event("DELETED", A)]},
            # The trouble ends, although the member file needs no change.
            {"report": trouble("it reports no members"), "send": [event("ADDED", A)]},
            {"report": "", "members": [ONE], "stay": True},
        ])

    def test_kubernetes_members_are_written_before_the_status(self):
        replaced = self.watch_folder(IN_MOVED_TO)
        self.follow([{"status": 500}, {"send": [slices("1", A)]}, {"report": "", "stay": True}])
        self.assertEqual([next(replaced) for _ in range(3)],
                         ["web.members.status", "web.members", "web.members.status"])

    def test_kubernetes_has_no_status_before_its_first_answer(self):
        """The feed opens the node's report at the end of each periodic write."""
        report = self.write("report", "")
        os.utime(report, (2**32, 2**32))  # so that the report is never stale
        opened = self.watch_folder(IN_OPEN)
        self.follow([{"stay": True}], "--node-report", report)
        self.assertIn("report", opened)
        self.assertIsNone(self.script.read_status())

    def test_kubernetes_that_vanishes(self):
        """The kernel ends a connection without signs of life, which takes too long to wait for."""
        self.follow([{"send": [slices("1", A)]}, {"stay": True}])
        self.assertEqual([connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT)
                          for connection in connections_of(self.feed.pid)], [30000])

    def test_kubernetes_with_a_token_that_changes(self):
        token = self.write("token", "one\n")
        self.follow([
            {"token": "one", "send": [slices("1", A)]},
            {"token": "one", "then": lambda: self.write("token", "two\n")},
            {"token": "two", "status": 401, "send": [status(401, "Unauthorized")],
             "then": lambda: self.write("token", "three")},
            {"token": "three", "members": [ONE], "send": [slices("2", B)]},
            {"token": "three", "members": [TWO], "stay": True},
        ], "--token-file", token)

    def make_certificate(self, name):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2", "-subj", "/CN=test",
                        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout",
                        self.path(name + ".key"), "-out", self.path(name)],
                       check=True, stderr=subprocess.DEVNULL)
        with open(self.path(name)) as file:
            return file.read()

    def test_kubernetes_with_a_ca_that_changes(self):
        mine, other = self.make_certificate("server"), self.make_certificate("other")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.path("server"), self.path("server.key"))
        self.start([{"send": [slices("1", A)]}, {"stay": True}], "--ca-file",
                   self.write("ca", other), tls=tls)
        self.wait_for_log("certificate")
        self.write("ca", mine)
        self.wait_for_log("1 members")

    def run_openssl(self, *arguments):
        subprocess.run(["openssl", *arguments], check=True, stderr=subprocess.DEVNULL)

    def make_authority(self, name):
        """A folder with the authority's certificate, as a system has its own; the key is beside."""
        folder = self.path(name)
        os.mkdir(folder)
        self.run_openssl("req", "-x509", "-newkey", "ec",
                         "-pkeyopt", "ec_paramgen_curve:prime256v1",
                         "-nodes", "-days", "2", "-subj", f"/CN={name}", "-keyout", folder + ".key",
                         "-out", folder + "/ca-certificates.crt")
        self.run_openssl("rehash", folder)
        return folder

    def sign_server(self, authority):
        """A context with a certificate for this machine."""
        self.run_openssl("req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
                         "-nodes", "-subj", "/CN=test", "-keyout", self.path("key"),
                         "-out", self.path("request"))
        names = self.write("names", "subjectAltName=IP:127.0.0.1\n")
        self.run_openssl("x509", "-req", "-in", self.path("request"), "-days", "2", "-extfile",
                         names, "-CA", authority + "/ca-certificates.crt",
                         "-CAkey", authority + ".key",
                         "-out", self.path("certificate"))
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.path("certificate"), self.path("key"))
        return tls

    @unittest.skipIf(os.geteuid(), "only root can give a program other authorities")
    def test_kubernetes_with_a_ca_that_replaces_the_systems(self):
        system, own = self.make_authority("system"), self.make_authority("own")
        tls = self.sign_server(system)
        self.launcher = ["unshare", "--mount", "sh", "-c",
                         f'mount --bind {system} /etc/ssl/certs && exec "$0" "$@"']
        self.start([{"send": [slices("1", A)]}, {"stay": True}], tls=tls)
        self.wait_for_log("1 members")
        self.start([{"send": [slices("1", B)]}], "--ca-file", own + "/ca-certificates.crt", tls=tls)
        self.wait_for_log("certificate")
        self.assertEqual(len(self.script.steps), 1)

    def test_consul(self):
        def entry(i, *checks):
            return {"Node": {"Node": f"n{i}", "Address": f"10.0.0.{i}"},
                    "Service": {"ID": "web", "Address": "",
                                "Weights": {"Passing": 1, "Warning": 1}},
                    "Checks": [{"CheckID": name, "Status": state} for name, state in checks]}

        one, two = (f"n{i}.web 10.0.0.{i} 100" for i in (1, 2))
        maintenance = ("_node_maintenance", "critical")
        self.follow([
            {"members": None, "expect": {"index": None}, "headers": {"X-Consul-Index": "7"},
             "send": [[entry(1), entry(2)]]},
            {"members": [one, two], "expect": {"index": "7", "wait": "20s"},
             "headers": {"X-Consul-Index": "9"}, "send": [[entry(1), entry(2, maintenance)]]},
            {"members": [one, two + " drained"], "expect": {"index": "9"}, "status": 500,
             "send": ["No cluster leader"]},
            {"members": [one, two + " drained"], "expect": {"index": None},
             "headers": {"X-Consul-Index": "3"}, "send": [[]]},
            {"members": [one, two + " drained"], "expect": {"index": "3"}, "send": [[entry(1)]],
             "headers": {"X-Consul-Results-Filtered-By-ACLs": "true"}},
            {"members": [one, two + " drained"], "expect": {"index": None}, "stay": True},
        ])

    def test_consul_with_tags(self):
        tags = ["primary", "a&index=1", "b c+d", "100%25", "#?/;", "zoné", "=", "\"\\\n"]
        self.follow([{"tags": tags, "headers": {"X-Consul-Index": "7"}, "send": [[]]},
                     {"tags": tags, "expect": {"index": "7"}, "stay": True}],
                    *(f"--tag={tag}" for tag in tags))

    def test_wrong_tags(self):
        server = Server(Script([]))
        self.addCleanup(server.server_close)
        consul, kubernetes = f"--consul={server.url}", f"--kubernetes={server.url}"
        for options, error in (
                ([consul, "--service=web", "--tag="], "--tag: a tag can't be empty"),
                ([consul, "--service=web", *["--tag=a"] * 9], "--tag: at most 8 tags"),
                ([kubernetes, "--service=web", "--tag=a"], "--tag needs --consul"),
                ([kubernetes, "--addresses=192.0.2.1", "--tag=a"], "--tag needs --consul")):
            done = subprocess.run([PROGRAM, "--file", self.file, *self.user, *options],
                                  stderr=subprocess.PIPE, text=True, check=False)
            self.assertIn(error, done.stderr)
            self.assertEqual(done.returncode, 2)


if __name__ == "__main__":
    for number in (signal.SIGALRM, signal.SIGINT, signal.SIGTERM):
        signal.signal(number, give_up)
    unittest.main(verbosity=2, failfast=True)
