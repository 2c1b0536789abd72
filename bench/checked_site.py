"""Nodes, and one host that answers health checks for thousands of backends, in namespaces that end
with the benchmark. Backends with an odd number can be switched off together."""
import itertools
import json
import os
import subprocess
import sys
import time
from pathlib import Path
from typing import Any, Callable

TOP = Path(__file__).resolve().parent.parent
BUILD = TOP / os.environ.get("HF_BUILD", "build")
WORK = Path("/mnt")
CHECKS = {
    "tcp": "type: tcp",
    "http": "type: http",
    "https": "type: https, port: 443",
    "grpc": "type: grpc, port: 81",
    "udp": "type: udp, port: 53, send: ping",
    "dns": "type: dns, port: 53, query: example.net",
    "command": "type: command, command: [/bin/true]",
}
NGINX = """
daemon off; master_process off; pid nginx.pid; error_log stderr crit;
worker_rlimit_nofile 16384; events { worker_connections 16000; }
http {
    access_log off;
    server {
        listen 80 backlog=4096; listen 443 ssl backlog=4096; ssl_protocols TLSv1.3;
        ssl_ecdh_curve X25519; ssl_certificate cert.pem; ssl_certificate_key key.pem;
        return 200 ok;
    }
    server {
        listen 81 http2 backlog=4096; default_type application/grpc;
        # The mirror makes nginx read the request before it answers.
        location / { mirror /mirror; log_not_found off; error_page 404 =200 @serving; }
        location = /mirror { return 204; }
        location @serving { add_trailer grpc-status 0; return 200 "\0\0\0\0\2\b\1"; }
    }
}
"""
# Returns each datagram as a DNS answer, from the address that it was sent to.
ECHO = """
import socket
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.setsockopt(socket.IPPROTO_IP, 8, 1)  # IP_PKTINFO
s.setsockopt(socket.SOL_SOCKET, 33, 1 << 22)  # SO_RCVBUFFORCE
s.bind(("", 53))
while True:
    data, control, _, peer = s.recvmsg(512, 64)
    s.sendmsg([data[:2] + b"\\x81" + data[3:]], control, 0, peer)
"""


def enter_namespaces(packages: str) -> None:
    """Builds the programs, and runs the script again in namespaces of its own."""
    if os.getpid() == 1:
        return
    subprocess.run(f"scripts/setup build {packages} && scripts/build", shell=True, cwd=TOP,
                   check=True)
    os.environ["OPENSSL_CONF"] = "/dev/null"  # all TLS here has OpenSSL's own defaults
    os.execvp("unshare", ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child",
                          "--mount-proc", sys.executable, "-B", "-u", *sys.argv])


def on_host(host: str) -> list[str]:
    return ["nsenter", f"--net=/run/netns/{host}"] if host else []


def shell(host: str, script: str) -> str:
    return subprocess.run([*on_host(host), "bash", "-ec", script], cwd=WORK, check=True, text=True,
                          stdout=subprocess.PIPE).stdout


def start(host: str, *command: str | Path) -> subprocess.Popen[bytes]:
    with open(WORK / f"{host}.log", "ab") as log:
        return subprocess.Popen([*on_host(host), *command], cwd=WORK, stdout=log, stderr=log)


def stop(processes: list[subprocess.Popen[bytes]]) -> None:
    for process in processes:
        process.terminate()
    for process in processes:
        process.wait()


def add_host(name: str, number: int) -> None:
    shell("", f"""ip netns add {name}
        ip link add {name} master switch up type veth peer name eth0 netns {name}""")
    shell(name, f"""ip link set lo up; ip link set eth0 up
        ip address add 192.0.2.{number}/24 dev eth0; ip route add default via 192.0.2.1""")


def build_site(nodes: list[str]) -> None:
    subprocess.run("""for x in /mnt /var/lib /run; do mount -t tmpfs -o mode=755 tmpfs $x; done
        mount -t bpf bpf /sys/fs/bpf""", shell=True, check=True)
    shell("", f"""{TOP}/integration/lib/prepare_units; {BUILD}/syncd/syncd keygen cluster.key 2>&1
        chgrp holdfast-key cluster.key; chmod 640 cluster.key""")
    shell("", """mkdir -p /run/holdfast /var/lib/holdfast /var/lib/nginx
        ip link add switch up type bridge; ip address add 192.0.2.1/24 dev switch
        sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.{all,switch}.send_redirects=0
        ip route add 10.0.0.0/8 via 192.0.2.2; ip route add 198.18.0.0/15 via 192.0.2.3
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=bench \\
            -keyout key.pem -out cert.pem 2>/dev/null""")
    for number, name in enumerate(["servers", *nodes], 2):
        add_host(name, number)
    shell("servers", "ip route add local 10.0.0.0/8 dev lo")
    (WORK / "nginx.conf").write_text(NGINX)
    start("servers", "nginx", "-p", WORK, "-c", "nginx.conf")
    start("servers", sys.executable, "-c", ECHO)


def power_odd_backends(is_on: bool) -> None:
    shell("", f"ip route {'del' if is_on else 'add'} blackhole 10.1.0.0/16")


def backend_address(number: int) -> str:
    return f"10.{number % 2}.{number // 500}.{number // 2 % 250 + 1}"


def write_config(node: str, pools: list[tuple[str, int]], interval: int) -> Path:
    """`pools` has each pool's type of check, and its number of backends."""
    lines = [f"cluster: {{key_file: {WORK}/cluster.key, seeds: [192.0.2.3]}}",
             f"node: {{name: {node}, interfaces: [eth0], xdp_mode: tc, set_up: true}}",
             "services:"]
    lines += [f"  - {{address: 198.18.{p // 250}.{p % 250 + 1}, port: 80, protocol: tcp, "
              f"pool: p{p}}}" for p in range(len(pools))]
    lines.append("pools:")
    numbers = itertools.count()
    for p, (kind, size) in enumerate(pools):
        lines += [f"  - name: p{p}",
                  f"    check: {{{CHECKS[kind]}, through: address, interval: {interval}}}",
                  "    backends:"]
        lines += [f"      - {{name: b{n}, address: {backend_address(n)}}}"
                  for n in itertools.islice(numbers, size)]
    path = WORK / f"{node}.yaml"
    path.write_text("\n".join(lines) + "\n")
    return path


def start_node(node: str) -> list[subprocess.Popen[bytes]]:
    """Returns syncd and lbnode."""
    shell("", f"rm -rf /var/lib/holdfast/{node}.*")
    return [start(node, TOP / "integration/as-unit", name, BUILD / name / name, "--instance", node,
                  "--config", WORK / f"{node}.yaml")
            for name in ("syncd", "lbnode")]


def stop_node(node: str, daemons: list[subprocess.Popen[bytes]]) -> None:
    stop(daemons)
    shell(node, f"{BUILD}/lbnode/lbnode --instance {node} --detach 2>>{node}.log")


def lbctl(node: str, *words: str) -> str:
    return subprocess.run([*on_host(node), BUILD / "lbctl/lbctl", "--instance", node, *words],
                          text=True, capture_output=True).stdout


def read_status(node: str, *words: str) -> Any:
    return json.loads(lbctl(node, "status", "--json", *words))


def read_metric(node: str, name: str) -> int:
    line = shell(node, f"curl -s 127.0.0.1:9160/metrics | grep '^holdfast_{name} '")
    return int(line.split()[1])


def wait_for(what: str, seconds: float, test: Callable[[], bool]) -> float:
    """Returns how long it took."""
    began = time.monotonic()
    while not test():
        if time.monotonic() > began + seconds:
            sys.exit(f"error: {what}: not within {seconds} s\n{lbctl('n1', 'status')}")
        time.sleep(0.2)
    return time.monotonic() - began


def are_ready(nodes: list[str]) -> bool:
    return sum(n.get("ready", False) for n in read_status(nodes[0])["nodes"]) == len(nodes)


def cpu_seconds(pid: int) -> float:
    """Of all threads of the process, and of its children, living or not."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
        children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    except OSError:
        return 0
    return sum(map(int, fields[11:15])) / 100 + sum(cpu_seconds(int(c)) for c in children)


def percent_of_core(pid: int, seconds: float) -> float:
    before = cpu_seconds(pid)
    time.sleep(seconds)
    return 100 * (cpu_seconds(pid) - before) / seconds
