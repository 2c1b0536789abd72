"""Plays an API server of Kubernetes, or a Consul agent, by a script of answers.

The server knows nothing of either API: it sends what it is given, and checks what it was asked. A
script is a list of steps, one for each request:

    "expect"   {name: value} of parameters that the request must have; null: must not have
    "tags"     values of the parameter `tag`, in their order
    "token"    that it must show
    "members"  lines that the member file must have when the request comes; null: no such file
    "report"   text that FILE.status must have when the request comes; null: no such file
    "status", "headers", "send"    the answer; "send" lists objects, a line each, and texts
    "cut"      the connection ends in the middle of the answer
    "stay"     the answer goes on until the client leaves
    "then"     a function that is called when the answer was sent
"""
import http.server
import json
import threading
import urllib.parse


class Script:
    def __init__(self, steps, member_file=None):
        self.steps = list(steps)
        self.member_file = member_file
        self.faults = []
        self.changed = threading.Condition()

    def take(self, path, headers):
        """The step for this request; None: there are no more."""
        with self.changed:
            step = self.steps.pop(0) if self.steps else None
            if step:
                self.check(step, path, headers)
            self.changed.notify_all()
        return step

    def wait_for_end(self):
        """Until the last request has come, or one was wrong."""
        with self.changed:
            self.changed.wait_for(lambda: not self.steps or self.faults)

    def look_at_members(self):
        try:
            with open(self.member_file) as file:
                return [line.rstrip("\n") for line in file if line[0] != "#"]
        except FileNotFoundError:
            return None

    def read_status(self):
        try:
            with open(self.member_file + ".status") as file:
                return file.read()
        except FileNotFoundError:
            return None

    def check(self, step, path, headers):
        parameters = urllib.parse.parse_qsl(urllib.parse.urlsplit(path).query)
        asked = dict(parameters)
        if [value for name, value in parameters if name == "tag"] != step.get("tags", []):
            self.faults.append(f"{path}: the tags are not {step.get('tags', [])}")
        for name, value in step.get("expect", {}).items():
            if asked.get(name) != value:
                self.faults.append(f"{path}: {name} is {asked.get(name)}, not {value}")
        if "token" in step and headers.get("Authorization") != f"Bearer {step['token']}":
            self.faults.append(f"{path}: the token is not {step['token']}")
        if "members" in step and self.look_at_members() != step["members"]:
            self.faults.append(f"{path}: the file has {self.look_at_members()}, "
                               f"not {step['members']}")
        if "report" in step and self.read_status() != step["report"]:
            self.faults.append(f"{path}: the status is {self.read_status()!r}, "
                               f"not {step['report']!r}")


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def send_part(self, data):
        self.wfile.write(f"{len(data):x}\r\n".encode() + data + b"\r\n")

    def do_GET(self):
        step = self.server.script.take(self.path, self.headers)
        self.close_connection = True
        if step is None:
            return
        self.send_response(step.get("status", 200))
        self.send_header("Content-Type", "application/json")
        self.send_header("Transfer-Encoding", "chunked")
        for name, value in step.get("headers", {}).items():
            self.send_header(name, value)
        self.end_headers()
        for part in step.get("send", []):
            self.send_part((part if isinstance(part, str) else json.dumps(part) + "\n").encode())
        step.get("then", lambda: None)()
        if step.get("stay"):
            self.rfile.read(1)
        if not step.get("cut"):
            self.wfile.write(b"0\r\n\r\n")

    def log_message(self, *_):
        """What was asked is checked, and needs no log."""


class Server(http.server.ThreadingHTTPServer):
    daemon_threads = True

    def __init__(self, script, tls=None):
        super().__init__(("127.0.0.1", 0), Handler)
        self.script = script
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"http{'s' if tls else ''}://127.0.0.1:{self.server_port}"

    def handle_error(self, *_):
        """A client that left, or that trusts another certificate, is no fault."""
