"""The lab's API server, as its administrator."""
import json
import os
import ssl
import urllib.request
from typing import Any

FOLDER = os.environ["RUN"] + "/control"
TLS = ssl.create_default_context(cafile=FOLDER + "/ca.crt")
OPENER = urllib.request.build_opener(
    urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=TLS))
with open(FOLDER + "/token") as file:
    TOKEN = file.read().strip()


def send(method: str, path: str, body: Any = None, timeout: float = 10) -> Any:
    kind = "merge-patch+json" if method == "PATCH" else "json"
    return OPENER.open(urllib.request.Request(
        "https://192.0.2.5:6443" + path, None if body is None else json.dumps(body).encode(),
        {"Authorization": "Bearer " + TOKEN, "Content-Type": "application/" + kind},
        method=method), timeout=timeout)


def call(method: str, path: str, body: Any = None) -> Any:
    with send(method, path, body) as answer:
        return json.load(answer)
