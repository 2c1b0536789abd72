"""The kubelet's server: `kubectl logs`, and `kubectl exec` without input."""
import base64
import hashlib
import http.server
import json
import ssl
import struct
import subprocess
import urllib.parse

import api
import pods

running: dict[tuple[str, str], pods.Pod] = {}  # by namespace and name
WEBSOCKET = b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11"  # RFC 6455
STDOUT, STDERR, STATUS = b"\1", b"\2", b"\3"


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        url = urllib.parse.urlsplit(self.path)
        verb, space, name, container = url.path.split("/")[1:]
        pod = running[space, name]
        self.close_connection = True
        if verb == "exec":
            self.execute(pod.enter(container) + urllib.parse.parse_qs(url.query)["command"])
            return
        self.send_response(200)
        self.end_headers()
        with open(pod.log(container), "rb") as log:
            self.wfile.write(log.read())

    def execute(self, command: list[str]) -> None:
        digest = hashlib.sha1(self.headers["Sec-WebSocket-Key"].encode() + WEBSOCKET).digest()
        self.send_response(101)
        self.send_header("Upgrade", "websocket")
        self.send_header("Connection", "Upgrade")
        self.send_header("Sec-WebSocket-Accept", base64.b64encode(digest).decode())
        self.send_header("Sec-WebSocket-Protocol", "v5.channel.k8s.io")
        self.end_headers()
        result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True)
        cause = {"reason": "ExitCode", "message": str(result.returncode)}
        status = {"status": "Failure" if result.returncode else "Success",
                  "reason": "NonZeroExitCode", "details": {"causes": [cause]}}
        for message in (STDOUT + result.stdout, STDERR + result.stderr,
                        STATUS + json.dumps(status).encode()):
            self.wfile.write(struct.pack("!BBQ", 0x82, 127, len(message)) + message)
        self.wfile.write(struct.pack("!BBH", 0x88, 2, 1000))  # a normal end


def serve() -> None:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(api.FOLDER + "/ca.crt", api.FOLDER + "/ca.key")
    server = http.server.ThreadingHTTPServer((pods.ADDRESSES[0], 10250), Handler)
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    server.serve_forever()
