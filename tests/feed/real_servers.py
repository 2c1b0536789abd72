"""Starts a real API server, Consul agents and feeds, in namespaces that end with the script."""
import contextlib
import http.client
import json
import os
import secrets
import shutil
import ssl
import subprocess
import sys
import time
import uuid

TOP = os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))
WORK = "/run/feed"
ACCOUNT = "/run/secrets/kubernetes.io/serviceaccount"
SERVICES = "/api/v1/namespaces/default/services"
SLICES = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
NODES = "/api/v1/nodes"
LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/holdfast"
RULES = [  # all that the controller needs
    {"apiGroups": ["", "discovery.k8s.io"], "resources": ["services", "nodes", "endpointslices"],
     "verbs": ["list", "watch"]},
    {"apiGroups": [""], "resources": ["services/status"], "verbs": ["patch"]},
    {"apiGroups": ["", "coordination.k8s.io"], "resources": ["events", "leases"],
     "verbs": ["create"]},
    {"apiGroups": ["coordination.k8s.io"], "resources": ["leases"], "resourceNames": ["holdfast"],
     "verbs": ["list", "watch", "patch"]},
]


def isolate(packages):
    """Finds the programs, which `packages` maps to conda-forge's names, or exits with 77. Then it
    runs the script again, with a network, processes and a /run of its own."""
    if os.getpid() == 1:
        subprocess.run(["sh", "-ec", "mount -t tmpfs run /run; ip link set lo up; "
                        f"mkdir -p {ACCOUNT} {WORK}; chmod 777 {WORK}"], check=True)
        return
    if os.geteuid() or ("kube-apiserver" in packages and not shutil.which("etcd")):
        print("this needs root, and for Kubernetes the package etcd-server", file=sys.stderr)
        sys.exit(77)
    for program, package in packages.items():
        if not shutil.which(program):
            found = subprocess.run([f"{TOP}/scripts/from-conda", program, package],
                                   stdout=subprocess.PIPE, text=True, check=False)
            if found.returncode:
                sys.exit(found.returncode)
            os.environ["PATH"] += ":" + found.stdout.strip()
    os.execvp("unshare", ["unshare", "-mnpf", "--kill-child", "--mount-proc", sys.executable,
                          *sys.argv])


def until(look, seconds=30):
    """Returns the first true result."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            if found := look():
                return found
            last = found
        except (OSError, KeyError, http.client.HTTPException) as error:
            last = error
        if time.monotonic() > deadline:
            raise AssertionError(f"still {last!r} after {seconds} s")
        time.sleep(0.02)


def write(path, text):
    with open(path, "w") as file:
        file.write(text)


def read(path):
    with open(path) as file:
        return file.read()


def metric(port, name):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, 30)) as connection:
        connection.request("GET", "/metrics")
        lines = connection.getresponse().read().decode().splitlines()
    return float(dict(line.rsplit(" ", 1) for line in lines if line)[name])


def launch(name, *words, **options):
    with open(f"{WORK}/{name}.log", "a") as log:
        return subprocess.Popen(words, stdout=log, stderr=log, cwd=WORK, **options)


class Api:
    def __init__(self):
        self.token, token = secrets.token_hex(16), secrets.token_hex(16)
        self.connection = None
        write(f"{WORK}/tokens", f"{self.token},admin,1,system:masters\n{token},feed,2\n")
        subprocess.run(["openssl", "ecparam", "-genkey", "-noout", "-name", "prime256v1", "-out",
                        f"{WORK}/key"], check=True)
        self.etcd = launch("etcd", "etcd", "--data-dir", "etcd")
        self.start()
        write(f"{ACCOUNT}/token", token)
        write(f"{ACCOUNT}/namespace", "kube-system")
        write(f"{ACCOUNT}/ca.crt", read(f"{WORK}/pki/apiserver.crt"))
        group = "/apis/rbac.authorization.k8s.io/v1"
        self.call("POST", f"{group}/clusterroles", {"metadata": {"name": "feed"}, "rules": RULES})
        self.call("POST", f"{group}/clusterrolebindings", {
            "metadata": {"name": "feed"}, "roleRef": {"kind": "ClusterRole", "name": "feed"},
            "subjects": [{"kind": "User", "name": "feed"}]})

    def start(self):
        self.process = launch(
            "api", "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--cert-dir=pki",
            "--bind-address=127.0.0.1", "--advertise-address=192.0.2.5", "--token-auth-file=tokens",
            "--service-account-key-file=key", "--service-account-signing-key-file=key",
            "--service-account-issuer=https://kubernetes.test", "--authorization-mode=RBAC",
            "--service-cluster-ip-range=10.96.0.0/16,fd00:96::/112",
            "--service-node-port-range=20000-32767")
        until(self.connect, 90)

    def connect(self):
        tls = ssl.create_default_context(cafile=f"{WORK}/pki/apiserver.crt")
        self.connection = http.client.HTTPSConnection("127.0.0.1", 6443, context=tls, timeout=30)
        return self.call("GET", "/readyz") == b"ok" and self.call("GET", f"{SERVICES}/kubernetes")

    def call(self, method, path, body=None):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        self.connection.request(method, path, json.dumps(body) if body else None,
                                {"Authorization": f"Bearer {self.token}", "Content-Type": kind})
        answer = self.connection.getresponse()
        text = answer.read()
        if answer.status >= 300:
            raise OSError(f"{method} {path}: {text[:400]}")
        return json.loads(text) if text.startswith(b"{") else text

    def add_worker(self, name, *addresses, **status):
        self.call("POST", NODES, {"metadata": {"name": name}, "status": status | {
            "addresses": [{"type": "InternalIP", "address": a} for a in addresses]}})

    def add_service(self, name, annotations=None, **spec):
        return self.call("POST", SERVICES, {
            "metadata": {"name": name, "annotations": annotations},
            "spec": {"type": "LoadBalancer", "ports": [{"port": 80}]} | spec})

    def add_slice(self, service, endpoints):
        self.call("POST", SLICES, {
            "metadata": {"name": service, "labels": {"kubernetes.io/service-name": service}},
            "addressType": "IPv4", "endpoints": endpoints})

    def addresses(self, name):
        return addresses_of(self.call("GET", f"{SERVICES}/{name}"))


def addresses_of(service):
    return [entry["ip"] for entry in service["status"]["loadBalancer"].get("ingress", [])]


def endpoint(worker, number, state="ready"):
    return {"addresses": [f"10.244.{number // 250}.{number % 250 + 1}"], "nodeName": worker,
            "targetRef": {"kind": "Pod", "name": f"pod-{number}"},
            "conditions": {"ready": state == "ready", "serving": state != "starting",
                           "terminating": state == "terminating"}}


class Agent:
    """A Consul agent on 127.0.0.NUMBER. It is the only server, or the client of `server`."""

    def __init__(self, name, number, server=None):
        self.name, self.address, self.server = name, f"127.0.0.{number}", server
        self.url = f"http://{self.address}:8500"
        self.start()

    def start(self):
        """Starts with empty state, and waits for a leader."""
        shutil.rmtree(f"{WORK}/{self.name}", ignore_errors=True)
        role = [f"-retry-join={self.server.address}"] if self.server else ["-server", "-bootstrap"]
        self.process = launch(
            self.name, "consul", "agent", *role, f"-node={self.name}", f"-data-dir={self.name}",
            f"-node-id={uuid.uuid5(uuid.NAMESPACE_DNS, self.name)}", f"-bind={self.address}",
            f"-client={self.address}", "-hcl=disable_update_check=true",
            "-hcl=performance{raft_multiplier=1}")
        until(lambda: self.name.encode() in self.call("GET", "catalog/nodes"), 60)

    def stop(self):
        self.process.kill()
        self.process.wait()

    def call(self, method, path, body=None):
        with contextlib.closing(http.client.HTTPConnection(self.address, 8500, 30)) as connection:
            connection.request(method, f"/v1/{path}",
                               json.dumps(body) if isinstance(body, dict) else body)
            answer = connection.getresponse()
            text = answer.read()
        if answer.status >= 300:
            raise OSError(f"{method} {path}: {text[:400]}")
        return text

    def register(self, number, **more):
        """Adds or replaces an instance of the service web."""
        self.call("PUT", "agent/service/register",
                  {"Name": "web", "ID": f"web{number}", "Address": f"10.0.0.{number}"} | more)


class Feed:
    """It finds the server as in a pod, and has a host name of its own."""

    def __init__(self, program, name, *options):
        self.name, self.file = name, f"{WORK}/{name}.out"
        self.process = launch(
            name, "unshare", "--uts", "sh", "-c", 'hostname "$0" && exec "$@"', name, program,
            "--user=nobody", f"--file={self.file}", *options,
            env=os.environ | {"KUBERNETES_SERVICE_HOST": "127.0.0.1",
                              "KUBERNETES_SERVICE_PORT": "6443"})

    def text(self):
        return read(self.file)

    def members(self):
        return [line.split()[0] for line in self.text().splitlines()[1:]]

    def status(self):
        return read(f"{self.file}.status")

    def pools(self):
        return {pool["name"]: pool for pool in json.loads(self.text())["pools"]}

    def services(self, address):
        return [(s["protocol"], s["port"], s["pool"]) for s in json.loads(self.text())["services"]
                if s["address"] == address]
