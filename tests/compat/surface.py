"""What users of a build rely on, as facts: a subject, and what it is. Each kind has a file.

    commands.txt   lbctl status --here: exit 1
    json.txt       lbctl nodes --json: nodes[].name: string
    api.txt        GET /api/v1/flows?pool: string
    metrics.txt    lbnode: holdfast_flows{state}: label
    state.txt      override of web/web1: drain 0 by ann, new disk

Commands of lbctl ask the fake cluster of the build's own lbctl_json_test. The other facts are those
of one node and one backend that find what a release's programs had stored. All of it runs in
namespaces of its own: it needs root, and reaches neither this machine's daemons nor its network.
"""
import concurrent.futures
import glob
import http.client
import http.server
import json
import os
import re
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
from typing import Any, Callable

Facts = dict[str, str]

HERE = os.path.dirname(os.path.realpath(__file__))
PROGRAMS = {"lbctl": "lbctl/lbctl", "lbnode": "lbnode/lbnode", "syncd": "syncd/syncd",
            "lbbgp": "bgp/lbbgp", "lbhost": "lbhost/lbhost", "holdfast-feed": "feed/holdfast-feed"}
KINDS = ("commands", "json", "api", "metrics", "state")
OF_NODE = ("json", "metrics", "state")
PORTS = {"lbnode": 9160, "syncd": 9161, "lbbgp": 9162, "lbhost": 9163,
         "holdfast-feed": 9164}
WORK = "/run/compat"  # its paths stand in the node's configuration
CONFIG, KEY, FED = f"{WORK}/holdfast.yaml", f"{WORK}/cluster.key", f"{WORK}/fed.members"
WAY_BACK = f"{WORK}/.holdfast.yaml.rollback"  # since 0.4.0, while a change awaits confirmation
STORED = "/var/lib/holdfast"
NETWORK = """
link set lo up
link add eth0 type veth peer name eth1
link set eth0 up
link set eth1 up
address add 192.0.2.11/24 dev eth0
address add 203.0.113.10/32 dev lo
""" + "\n".join(f"neighbour add 192.0.2.{i} lladdr 02:00:00:00:00:{i:02} dev eth0 nud permanent"
                for i in (1, *range(20, 30)))


def enter_namespaces() -> None:
    """Goes on in this script's own ones, whose processes all end with it."""
    if "HF_COMPAT" not in os.environ:
        if os.geteuid():
            sys.exit("error: run as root: namespaces and BPF need it")
        os.environ["HF_COMPAT"] = "inside"
        os.execvp("unshare", ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child",
                              "--mount-proc", sys.executable, *sys.argv])
    for kind, path in (("tmpfs", "/run"), ("tmpfs", "/var/lib"), ("tmpfs", "/etc/default"),
                       ("bpf", "/sys/fs/bpf")):
        subprocess.run(["mount", "-t", kind, kind, path], check=True)
    subprocess.run(["ip", "-batch", "-"], input=NETWORK, text=True, check=True)


def run(build: str, line: str, folder: str) -> subprocess.CompletedProcess[str]:
    """Runs a user's command line in a release's folder."""
    program, *words = shlex.split(line)
    path = os.path.join(build, PROGRAMS[program])
    if program == "lbctl":
        os.environ["LBCTL"] = path
        path = os.path.join(build, "tests/lbctl_json_test")
    return subprocess.run([path, *words], cwd=folder, stdin=subprocess.DEVNULL, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE, timeout=60)


def add_paths(facts: Facts, path: str, value: Any) -> None:
    """The paths of a JSON value's members, with types. One that is null says nothing of its type if
    another is not."""
    names = {dict: "object", list: "list", str: "string", bool: "boolean", int: "integer",
             float: "number", type(None): "null"}
    is_whole = path.endswith(" ")
    if not is_whole and facts.get(path, "null") == "null":
        facts[path] = names[type(value)]
    if isinstance(value, dict):
        for name, member in value.items():
            add_paths(facts, f"{path}{name}" if is_whole else f"{path}.{name}", member)
    elif isinstance(value, list):
        for member in value:
            add_paths(facts, f"{path}[]", member)


def describe_json(view: str, text: str) -> Facts:
    """Of one value, or of several that follow each other."""
    facts: Facts = {}
    decoder = json.JSONDecoder()
    text = text.strip()
    while text:
        value, end = decoder.raw_decode(text)
        add_paths(facts, f"{view}: ", value)
        text = text[end:].lstrip()
    return facts


def look_at_commands(build: str, lines: list[str], folder: str) -> tuple[Facts, Facts]:
    """Exit statuses, and what is printed as JSON."""
    commands: Facts = {}
    values: Facts = {}
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        for line, done in zip(lines, pool.map(lambda line: run(build, line, folder), lines)):
            commands[line] = f"exit {done.returncode}"
            if "--json" in line and "--help" not in line:
                # The report of `import` stands beside what it makes.
                is_import = line.startswith("lbctl import ")
                values |= describe_json(line, done.stderr if is_import else done.stdout)
    return commands, values


def name_schema(schema: dict[str, Any]) -> str:
    kind = schema.get("$ref", "").rpartition("/")[2] or schema.get("type", "any")
    if kind == "array":
        return name_schema(schema["items"]) + "[]"
    return kind if isinstance(kind, str) else " or ".join(kind)


def describe_schema(name: str, schema: dict[str, Any]) -> Facts:
    facts = {name: name_schema(schema)}
    for part in schema.get("allOf", []):
        facts[f"{name}, as"] = name_schema(part)
    for field, value in schema.get("properties", {}).items():
        facts |= describe_schema(f"{name}.{field}", value)
    if "items" in schema:
        facts |= describe_schema(f"{name}[]", schema["items"])
    return facts


def fetch(connection: http.client.HTTPConnection, path: str) -> str:
    connection.request("GET", path)
    answer = connection.getresponse()
    text = answer.read().decode()
    if answer.status != 200:
        raise RuntimeError(f"GET {path}: {answer.status}")
    return text


def look_at_api(build: str) -> Facts:
    """The routes of `lbctl serve`, their parameters, and the schemas of their answers."""
    os.environ["LBCTL"] = os.path.join(build, PROGRAMS["lbctl"])
    connection = http.client.HTTPConnection("localhost")
    client = connection.sock = socket.socket(socket.AF_UNIX)
    with tempfile.TemporaryDirectory() as folder:  # in /tmp, since the server has another /run
        subprocess.Popen([os.path.join(build, "tests/lbctl_json_test"), "serve", "--listen",
                          f"{folder}/socket"], stderr=subprocess.DEVNULL)
        wait_for("lbctl serve", lambda: client.connect_ex(f"{folder}/socket") == 0)
    api = json.loads(fetch(connection, "/api/v1/openapi.json"))
    facts: Facts = {}
    for route, methods in api["paths"].items():
        for method, operation in methods.items():
            subject = f"{method.upper()} {route}"
            content = operation["responses"]["200"]["content"]
            facts |= {f"{subject}, {kind}": name_schema(body["schema"])
                      for kind, body in content.items()}
            facts |= {f"{subject}?{parameter['name']}": parameter["schema"]["type"]
                      for parameter in operation["parameters"]}
    for name, schema in api["components"]["schemas"].items():
        facts |= describe_schema(name, schema)
    return facts


def wait_for(what: str, is_so: Callable[[], bool]) -> None:
    until = time.monotonic() + 60
    while not is_so():
        if time.monotonic() > until:
            raise TimeoutError(f"waited in vain for {what}")
        time.sleep(0.05)


class Consul(http.server.BaseHTTPRequestHandler):
    """An agent that knows one service, and has no news of it."""

    def do_GET(self) -> None:
        if "index=7" in self.path:
            threading.Event().wait()
        text = json.dumps([
            {"Node": {"Node": f"n{i}", "Address": f"192.0.2.{i}"},
             "Service": {"ID": "web", "Address": "", "Weights": {"Passing": 1, "Warning": 1}},
             "Checks": [{"CheckID": "_node_maintenance", "Status": "critical"}] * (i == 22)}
            for i in (21, 22)]).encode()
        self.send_response(200)
        self.send_header("X-Consul-Index", "7")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, format: str, *_: object) -> None:
        """Nobody reads it."""


class Node:
    """Programs of one node and of one backend."""

    def __init__(self, build: str) -> None:
        self.build = build
        self.processes: list[subprocess.Popen[bytes]] = []
        os.makedirs(f"{STORED}/bgp", exist_ok=True)
        shutil.chown(f"{STORED}/bgp", "nobody")
        shutil.chown(KEY, group="nogroup")
        os.chmod(KEY, 0o640)
        bird = self.ask("lbbgp", "--config", CONFIG, "--print-bird-conf", "spine1=192.0.2.1@64601")
        with open(f"{WORK}/bird.conf", "w", encoding="utf-8") as file:
            file.write(re.sub("^log .*", "log stderr all;", bird, flags=re.M))
        self.start("syncd", "--config", CONFIG, "--user", "nobody")
        self.start("lbnode", "--config", CONFIG)
        self.start("lbhost", "--interface", "eth1", "--allow", "198.51.100.16/28")
        self.launch("bird", "-f", "-u", "bird", "-g", "bird", "-c", f"{WORK}/bird.conf", "-s",
                    f"{WORK}/bird.ctl")
        self.start("lbbgp", "--config", CONFIG, "--user", "nobody")
        self.start_feed()

    def start(self, program: str, *words: str) -> None:
        self.launch(os.path.join(self.build, PROGRAMS[program]), *words)

    def start_feed(self) -> None:
        """It writes to a file of its own: FED is what the release's has written."""
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Consul)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        os.mkdir(f"{WORK}/feed")
        shutil.chown(f"{WORK}/feed", "nobody")
        self.start("holdfast-feed", "--user", "nobody", "--service", "web", "--consul",
                   f"http://127.0.0.1:{server.server_port}", "--file", f"{WORK}/feed/members",
                   "--metrics", f"127.0.0.1:{PORTS['holdfast-feed']}")

    def launch(self, *words: str) -> None:
        with open(f"{WORK}/{os.path.basename(words[0])}.log", "ab") as log:
            self.processes.append(subprocess.Popen(words, stdout=log, stderr=log))

    def stop(self) -> None:
        """In the order of their start, since lbnode hands on what it knows."""
        for process in self.processes:
            process.terminate()
            process.wait()
        for program in ("lbnode", "lbhost"):
            self.ask(program, "--detach")

    def ask(self, program: str, *words: str) -> str:
        """What the program prints, whatever its exit status says."""
        return subprocess.run([os.path.join(self.build, PROGRAMS[program]), *words],
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True).stdout

    def order(self, command: str) -> None:
        """Has lbctl change something, as soon as the node can."""
        words = [os.path.join(self.build, PROGRAMS["lbctl"]), *shlex.split(command)]
        wait_for(f"lbctl {command}", lambda: subprocess.run(
            words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).returncode == 0)

    def view(self, name: str) -> dict[str, Any]:
        """What this node says in a view of lbctl's; nothing while a daemon does not answer."""
        nodes = json.loads(self.ask("lbctl", name, "--here", "--json") or "{}").get("nodes")
        return nodes[0] if nodes else {}

    def look_at_state(self, before: str) -> Facts:
        """What the node has found of what was stored. `before`: the configuration to go back to."""
        facts = {}
        with open(CONFIG, encoding="utf-8") as file:
            facts["configuration that was not confirmed"] = \
                "taken back" if file.read() == before else "kept"
        facts["ids of keys"] = self.view("sync").get("syncd", {}).get("key_ids", "")
        for o in json.loads(self.ask("lbctl", "overrides", "--here", "--json") or "null") or []:
            facts[f"override of {o['target']}"] = \
                f"{o['action']} {o['weight']} by {o['author']}, {o['reason']}"
        for b in self.view("backends").get("backends", []):
            facts[f"backend {b['pool']}/{b['name']}"] = \
                f"{b['address']}, {b['state']}, weight {b['weight']} of {b['configured_weight']}"
        for v in self.view("bgp").get("lbbgp", {}).get("vips", []):
            facts[f"VIP {v['address']}"] = "drained" if v["drained"] else "not drained"
        return facts

    def look_at_json(self) -> Facts:
        return {subject: kind for program in ("lbnode", "lbhost")
                for subject, kind in describe_json(f"{program} --stats --json", self.ask(
                    program, "--stats", "--json")).items()}


def describe_metrics(program: str, text: str) -> Facts:
    facts = {f"{program}: {name}": kind
             for name, kind in re.findall(r"^# TYPE (\S+) (\S+)$", text, re.M)}
    for name, labels in re.findall(r"^([a-z0-9_]+)\{(.*)\} \S+$", text, re.M):
        for label in re.findall(r'([a-z_]+)="(?:[^"\\]|\\.)*"', labels):
            facts[f"{program}: {name}{{{label}}}"] = "label"
    return facts


def look_at_metrics() -> Facts:
    facts: Facts = {}
    for program, port in PORTS.items():
        try:
            text = fetch(http.client.HTTPConnection("127.0.0.1", port, timeout=5), "/metrics")
        except OSError:
            continue  # it does not listen yet
        facts |= describe_metrics(program, text)
    return facts


def is_noticed(target: str) -> bool:
    """Whether an override of the backend is on disk."""
    path = f"{STORED}/default.notices"
    if not os.path.exists(path):
        return False
    with open(path, "rb") as file:
        return target.encode() in file.read()


def restore(release: str) -> str:
    """Puts what the release's programs had stored in its place; returns its former one."""
    stored = os.path.join(release, "stored")
    shutil.rmtree(WORK, ignore_errors=True)
    shutil.rmtree(STORED, ignore_errors=True)
    shutil.copytree(f"{stored}/lib", STORED)
    os.mkdir(WORK)
    for path in (KEY, FED):
        shutil.copy(os.path.join(stored, os.path.basename(path)), path)
    for path in glob.glob(os.path.join(stored, os.path.basename(WAY_BACK))):
        shutil.copy(path, WAY_BACK)
    for path in glob.glob(f"{release}/files/by_hand.*"):
        shutil.copy(path, WORK)
    shutil.copy(f"{STORED}/default.yaml", CONFIG)
    with open(f"{STORED}/default.before.yaml", encoding="utf-8") as file:
        return file.read()


def list_releases() -> list[str]:
    """The releases' folders, oldest first."""
    with open(f"{HERE}/releases.txt", encoding="utf-8") as file:
        return [f"{HERE}/{name}" for name in file.read().split()]


def read_facts(release: str, kind: str) -> Facts:
    with open(os.path.join(release, f"{kind}.txt"), encoding="utf-8") as file:
        pairs = [line.rstrip("\n").rpartition(": ") for line in file]
    return {subject: value for subject, _, value in pairs}


def look_at_node(build: str, release: str,
                 is_enough: Callable[[dict[str, Facts]], bool]) -> dict[str, Facts]:
    """The facts, by kind, of a node that starts with a release's stored files. It learns what it
    knows within seconds: it is looked at until that is enough."""
    facts: dict[str, Facts] = {}
    before = restore(release)
    node = Node(build)

    def look_again() -> bool:
        facts["state"] = node.look_at_state(before)
        facts["metrics"] = look_at_metrics()
        facts["json"] = node.look_at_json()
        return is_enough(facts)

    try:
        wait_for("a node to know all", look_again)
    except TimeoutError:
        pass  # the facts say what is missing
    node.stop()
    return facts


def look(build: str, release: str, lines: list[str],
         is_enough: Callable[[dict[str, Facts]], bool]) -> dict[str, Facts]:
    """All facts of a build, by kind, that has what a release's folder holds."""
    commands, views = look_at_commands(build, lines, release)
    api = look_at_api(build)

    def complete(of_node: dict[str, Facts]) -> dict[str, Facts]:
        return of_node | {"commands": commands, "api": api, "json": views | of_node["json"]}

    return complete(look_at_node(build, release, lambda facts: is_enough(complete(facts))))
