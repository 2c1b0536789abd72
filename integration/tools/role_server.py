"""Answers health checks on port 8008 as a file says at that moment: with the status that is its
first word, and the weight that is its second, if it has one: role_server.py FILE"""
import http.server
import pathlib
import socket
import socketserver
import sys


class Role(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        status, *weights = pathlib.Path(sys.argv[1]).read_text().split()
        self.send_response_only(int(status))
        for weight in weights:
            self.send_header("X-Load-Balancing-Endpoint-Weight", weight)
        self.end_headers()


class Server(socketserver.ThreadingTCPServer):
    address_family = socket.AF_INET6
    allow_reuse_address = True


Server(("::", 8008), Role).serve_forever()
