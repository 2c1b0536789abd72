"""Runs pods. Holdfast's are containers of Podman. Any other is `responder` in a namespace."""
import base64
import json
import os
import shutil
import socket
import subprocess
import urllib.request
from typing import Any

import api

WORKER = os.environ["WORKER"]
NUMBER = int(WORKER.removeprefix("worker"))
ROOT = f"/var/lib/workers/{WORKER}"  # what hostPath volumes see
ADDRESSES = [f"192.0.2.{20 + NUMBER}", f"2001:db8::{20 + NUMBER}"]
Json = dict[str, Any]


def succeeds(*command: str) -> bool:
    return not subprocess.run(command, stdin=subprocess.DEVNULL).returncode


class Pod:
    def __init__(self, pod: Json) -> None:
        self.spec, self.name = pod["spec"], pod["metadata"]["name"]
        self.uid, self.space = pod["metadata"]["uid"], pod["metadata"]["namespace"]
        self.addresses = ADDRESSES
        self.processes: dict[str, subprocess.Popen[bytes]] = {}

    def log(self, container: str) -> str:
        return f"{os.environ['RUN']}/log/{WORKER}-{self.name}-{container}.log"

    def start(self, container: Json) -> subprocess.Popen[bytes]:
        with open(self.log(container["name"]), "a") as log:
            self.processes[container["name"]] = subprocess.Popen(
                self.command(container), stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        return self.processes[container["name"]]

    def command(self, container: Json) -> list[str]:
        raise NotImplementedError

    def enter(self, container: str) -> list[str]:
        """What runs a command in the container."""
        raise NotImplementedError

    def passes(self, container: str, probe: Json) -> bool:
        if "exec" in probe:
            return succeeds(*self.enter(container), *probe["exec"]["command"])
        target = probe.get("httpGet") or probe["tcpSocket"]
        host, port = target.get("host") or self.addresses[0], target["port"]
        try:
            if "httpGet" in probe:
                api.OPENER.open(urllib.request.Request(
                    f"http://{host}:{port}{target['path']}"), timeout=5).close()
            else:
                socket.create_connection((host, port), 5).close()
        except OSError:
            return False
        return True

    def remove(self) -> None:
        for process in self.processes.values():
            process.kill()
            process.wait()


class Responder(Pod):
    def __init__(self, pod: Json, n: int) -> None:
        super().__init__(pod)
        self.netns = f"hf-{WORKER}-pod{n}"
        four, six = self.addresses = [f"10.244.{NUMBER}.{n}", f"fd00:244:0:{NUMBER}::{n}"]
        subprocess.run(["sh", "-ec", f"""
            ip netns add {self.netns}
            ip link add pod{n} mtu 1480 up type veth peer name eth0 mtu 1480 netns {self.netns}
            nsenter --net=/run/netns/{self.netns} ethtool -K eth0 tx off >/dev/null
            ip address add 169.254.1.1/32 dev pod{n}
            ip address add fe80::1/64 dev pod{n} nodad
            ip route add {four} dev pod{n}
            ip route add {six} dev pod{n}
            printf '%s\\n' 'link set lo up' 'link set eth0 up' 'address add {four} dev eth0' \
                'address add {six} dev eth0 nodad' 'route add ::/0 via fe80::1 dev eth0' \
                'route add default via 169.254.1.1 dev eth0 onlink' | ip -n {self.netns} -batch -
            """], check=True)

    def enter(self, container: str) -> list[str]:
        return ["nsenter", f"--net=/run/netns/{self.netns}"]

    def command(self, container: Json) -> list[str]:
        settings = [f"{e['name']}={e.get('value', '')}" for e in container.get("env", [])]
        return [*self.enter(""), "env", *settings, os.environ["RESPONDER"], self.name, "::"]

    def remove(self) -> None:
        super().remove()
        succeeds("ip", "netns", "del", self.netns)


class Containers(Pod):
    def __init__(self, pod: Json) -> None:
        super().__init__(pod)
        self.folder = f"{ROOT}/pods/{self.uid}"
        self.group = self.spec.get("securityContext", {}).get("fsGroup", 0)
        self.volumes = {v["name"]: self.make_volume(v) for v in self.spec["volumes"]}

    def read_source(self, source: Json) -> dict[str, bytes]:
        space = f"/api/v1/namespaces/{self.space}"
        if "configMap" in source:
            data = api.call("GET", f"{space}/configmaps/{source['configMap']['name']}")["data"]
            return {name: text.encode() for name, text in data.items()}
        if "secret" in source:
            secret = source["secret"]["secretName"]
            data = api.call("GET", f"{space}/secrets/{secret}").get("data")
            if not data:
                raise OSError("the Secret has no entry yet")
            return {name: base64.b64decode(text) for name, text in data.items()}
        if "serviceAccountToken" in source:
            token = api.call("POST", f"{space}/serviceaccounts/{self.spec['serviceAccountName']}"
                             "/token", {"spec": {"expirationSeconds": 7 * 86400}})
            return {source["serviceAccountToken"]["path"]: token["status"]["token"].encode()}
        return {name: data for part in source.get("projected", {}).get("sources", [])
                for name, data in self.read_source(part).items()}

    def make_volume(self, volume: Json) -> str:
        if volume.get("hostPath", {}).get("type") == "CharDevice":
            return str(volume["hostPath"]["path"])
        if "hostPath" in volume:
            os.makedirs(ROOT + volume["hostPath"]["path"], exist_ok=True)
            return ROOT + str(volume["hostPath"]["path"])
        folder = f"{self.folder}/{volume['name']}"
        os.makedirs(folder, exist_ok=True)
        os.chown(folder, 0, self.group)
        os.chmod(folder, 0o2777 if self.group else 0o777)
        for name, data in self.read_source(volume).items():
            with open(f"{folder}/{name}", "wb") as file:
                file.write(data)
            os.chmod(file.name, volume.get("secret", {}).get("defaultMode", 0o644))
        return folder

    def security(self, context: Json) -> list[str]:
        options = [f"--cap-{verb}={','.join(names)}"
                   for verb, names in context["capabilities"].items()]
        options += [f"--user={context.get('runAsUser', 0)}:{context.get('runAsGroup', 0)}",
                    f"--group-add={self.group}"]
        if context.get("readOnlyRootFilesystem"):
            options += ["--read-only", "--read-only-tmpfs=false"]
        if context.get("allowPrivilegeEscalation") is False:
            options.append("--security-opt=no-new-privileges")
        return options + [f"--security-opt={kind.lower()}=unconfined"
                          for kind in ("seccomp", "appArmor")
                          if context.get(kind + "Profile", {}).get("type") == "Unconfined"]

    def command(self, container: Json) -> list[str]:
        fields = {"spec.nodeName": WORKER, "status.hostIP": ADDRESSES[0],
                  "status.hostIPs": ",".join(ADDRESSES)}
        settings = {"KUBERNETES_SERVICE_HOST": "10.96.0.1", "KUBERNETES_SERVICE_PORT": "443",
                    "HF_LOG_TIMES": "yes"}
        for e in container.get("env", []):
            settings[e["name"]] = (fields[e["valueFrom"]["fieldRef"]["fieldPath"]]
                                   if "valueFrom" in e else e.get("value", ""))
        options = [f"--env={name}={value}" for name, value in settings.items()]
        for mount in container.get("volumeMounts", []):
            source = os.path.join(self.volumes[mount["name"]], mount.get("subPath", ""))
            options.append(f"--volume={source.rstrip('/')}:{mount['mountPath']}:"
                           + ("ro" if mount.get("readOnly") else "rw"))
        if self.spec["dnsPolicy"] == "ClusterFirstWithHostNet":
            options.append("--dns=192.0.2.5")
        return ["podman", "run", "--replace", "--pull=never", "--network=host", "--stop-timeout=0",
                "--http-proxy=false", f"--name={self.uid}-{container['name']}",
                f"--hostname={WORKER}", f"--label=worker={WORKER}", *options,
                *self.security(container["securityContext"]),
                "--entrypoint=" + json.dumps(container["command"]).replace("$(NODE_NAME)", WORKER),
                container["image"], *container.get("args", [])]

    def enter(self, container: str) -> list[str]:
        return ["podman", "exec", f"{self.uid}-{container}"]

    def remove(self) -> None:
        succeeds("podman", "rm", "--force", *(f"{self.uid}-{name}" for name in self.processes))
        super().remove()
        shutil.rmtree(self.folder)
