"""Plays the kubelet of $WORKER, because a real one changes settings of the whole machine."""
import contextlib
import http.client
import itertools
import json
import os
import subprocess
import threading
import time
import urllib.error
from typing import Any, Callable

import api
import pods
import streams
from pods import ADDRESSES, WORKER, Json

deletions: dict[str, threading.Event] = {}  # by the pods' UIDs
graces: dict[str, float] = {}  # when a deleted pod is killed
numbers = itertools.cycle(range(2, 250))


def now() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def insist(action: Callable[[], Any]) -> Any:
    while True:
        try:
            return action()
        except OSError as error:
            print(error, flush=True)
            time.sleep(1)


def change(method: str, path: str, body: Json) -> bool:
    """Returns whether the API server has answered. The object may be gone, or exist already."""
    try:
        api.call(method, path, body)
    except OSError as error:
        return isinstance(error, urllib.error.HTTPError) and error.code in (404, 409)
    return True


def keep_node() -> None:
    labels = {"kubernetes.io/hostname": WORKER, "kubernetes.io/os": "linux"}
    room = {"cpu": "8", "memory": "16Gi", "pods": "110"}
    ranges = [f"10.244.{pods.NUMBER}.0/24", f"fd00:244:0:{pods.NUMBER}::/64"]
    status = {"capacity": room, "allocatable": room,
              "daemonEndpoints": {"kubeletEndpoint": {"Port": 10250}},
              "addresses": [{"type": "InternalIP", "address": a} for a in ADDRESSES]}
    while not change("POST", "/api/v1/nodes", {"metadata": {"name": WORKER, "labels": labels},
                                               "spec": {"podCIDRs": ranges}, "status": status}):
        time.sleep(0.5)
    while True:
        change("PATCH", f"/api/v1/nodes/{WORKER}/status", {"status": {"conditions": [
            {"type": "Ready", "status": "True", "lastHeartbeatTime": now()}]}})
        time.sleep(5)


def describe(pod: pods.Pod, ready: dict[str, bool], restarts: dict[str, int]) -> Json:
    return {"phase": "Running", "podIP": pod.addresses[0], "hostIP": ADDRESSES[0],
            "podIPs": [{"ip": a} for a in pod.addresses],
            "conditions": [{"type": "Ready", "status": str(all(ready.values())),
                            "lastTransitionTime": now()}],
            "containerStatuses": [
                {"name": c["name"], "image": c["image"], "imageID": "", "ready": ready[c["name"]],
                 "restartCount": restarts[c["name"]], "state": {"running": {}}}
                for c in pod.spec["containers"]]}


def supervise(pod: pods.Pod, path: str) -> None:
    """Until the pod is deleted. To save time, a container that is ready is probed every 20 s."""
    ready = {c["name"]: False for c in pod.spec["containers"]}
    restarts, due = dict.fromkeys(ready, -1), dict.fromkeys(ready, 0.0)
    reported = None
    while True:
        for container in pod.spec["containers"]:
            name, probe = container["name"], container.get("readinessProbe")
            if os.path.exists(f"{os.environ['RUN']}/{WORKER}/{name}.held"):  # by `chaos`
                ready[name] = False
            elif name not in pod.processes or pod.processes[name].poll() is not None:
                pod.start(container)
                ready[name] = not probe
                restarts[name] += 1
            elif probe and (not ready[name] or time.time() > due[name]):
                probes = [probe, container.get("livenessProbe", probe)]
                ready[name] = all(pod.passes(name, p) for p in probes)
                due[name] = time.time() + 20
        state = repr((ready, restarts))
        if state != reported and change("PATCH", path + "/status",
                                        {"status": describe(pod, ready, restarts)}):
            reported = state
        if deletions[pod.uid].wait(1):
            return


def complete(pod: pods.Pod, path: str) -> None:
    """Runs the pod of a Job, and waits until it is deleted."""
    while pod.start(pod.spec["containers"][0]).wait():
        if deletions[pod.uid].wait(1):
            return
    change("PATCH", path + "/status", {"status": {"phase": "Succeeded"}})
    deletions[pod.uid].wait()


def terminate(pod: pods.Pod) -> None:
    pause = max(c.get("lifecycle", {}).get("preStop", {}).get("sleep", {}).get("seconds", 0)
                for c in pod.spec["containers"])
    end = time.time() + pause
    while time.time() < min(end, graces[pod.uid]):  # a second deletion may shorten the grace
        time.sleep(0.2)
    for process in pod.processes.values():
        process.terminate()
    for process in pod.processes.values():
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(max(2, graces[pod.uid] - time.time()))
    pod.remove()


def run_pod(manifest: Json) -> None:
    is_ours = "holdfast" in manifest["spec"]["containers"][0]["image"]
    pod = insist(lambda: pods.Containers(manifest)) if is_ours else pods.Responder(
        manifest, next(numbers))
    path = f"/api/v1/namespaces/{pod.space}/pods/{pod.name}"
    streams.running[pod.space, pod.name] = pod
    for container in pod.spec.get("initContainers", []) if is_ours else []:
        while pod.start(container).wait() and not deletions[pod.uid].wait(1):
            pass
    if pod.spec["restartPolicy"] == "OnFailure":
        complete(pod, path)
    else:
        supervise(pod, path)
    terminate(pod)
    while not change("DELETE", path, {"gracePeriodSeconds": 0, "preconditions": {"uid": pod.uid}}):
        time.sleep(1)


def follow_pods() -> None:
    # Without a version, the server waits for a change of some pod before it answers.
    query = f"watch=1&resourceVersion=0&fieldSelector=spec.nodeName={WORKER}"
    for line in api.send("GET", "/api/v1/pods?" + query, timeout=3600):
        event = json.loads(line)
        about = event["object"]["metadata"]
        if event["type"] == "ERROR":
            return
        uid = about["uid"]
        if uid not in deletions:
            deletions[uid] = threading.Event()
            threading.Thread(target=run_pod, args=[event["object"]]).start()
        if "deletionTimestamp" in about or event["type"] == "DELETED":
            graces[uid] = time.time() + about.get("deletionGracePeriodSeconds", 0)
            deletions[uid].set()


threading.Thread(target=keep_node).start()
threading.Thread(target=streams.serve).start()
while True:
    with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
        follow_pods()
    time.sleep(1)
