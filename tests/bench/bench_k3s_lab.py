"""The network traffic of a quiet minute with 5,000 pods, against `kubectl get pods -A -o json` every 5 seconds.

Both are counted at the server's network interface, so kubectl's responses are compressed. The server is upstream
Kubernetes. Its pods are never scheduled, which makes them smaller and more alike than real ones and favours kubectl.
"""

import json
import time
from collections.abc import Iterator
from contextlib import closing

from nasclustergui.core.job import Job
from nasclustergui.core.settings import Settings
from nasclustergui.local import profiles
from nasclustergui.remote.kubernetes.kubeconfig import KUBECONFIG
from nasclustergui.session.session import Session
from nasclustergui.subsystems.k3s.subsystem import K3S
from tests.bench.measure import Figure, fraction
from tests.lab.cluster import Lab, take_down
from tests.lab.netns import on_hub
from tests.lab.requirements import unavailable_reason
from tests.lab.services.k3s import KUBERNETES
from tests.tools.stale_labs import process_lab_name

NAME = process_lab_name("bench")
PODS = 5000
SECONDS = 60
KUBECTL_INTERVAL = 5
LAB = True
TIMEOUT = 900
TINY = {"PODS": 5, "SECONDS": 2}


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    try:
        lab = Lab.up(nodes=1, name=NAME, disks=0, etcd=False, peer=False, k3s=1)
        create_pods(lab)
        baseline = kubectl_bytes(lab) * SECONDS / KUBECTL_INTERVAL
        ours = watching_bytes(lab)
        detail = f"{ours / 1000:,.0f} kB / {baseline / 1000:,.0f} kB in {SECONDS} s with {PODS:,} pods"
        yield fraction("K3s: a quiet minute / polling with kubectl", ours, baseline, 20, detail)
    finally:
        take_down(NAME)


def create_pods(lab: Lab) -> None:
    spec = {"schedulerName": "none", "containers": [{"name": "web", "image": "web:1"}]}
    pod = json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": {"generateName": "web-"}, "spec": spec})
    lab.exec(1, "k3s", "kubectl", "create", "--validate=false", "--filename=-", text=pod * PODS, timeout=TIMEOUT)


def transferred_bytes(lab: Lab) -> int:
    (link,) = json.loads(lab.exec(1, "ip", "-json", "-statistics", "link", "show", "eth0").stdout)
    return link["stats64"]["rx"]["bytes"] + link["stats64"]["tx"]["bytes"]


def kubectl_bytes(lab: Lab) -> int:
    config = lab.paths.root / "kubeconfig"
    config.write_text(lab.exec(1, "cat", KUBECONFIG).stdout.replace("127.0.0.1", lab.address(1)))
    options = (f"--kubeconfig={config}", f"--cache-dir={lab.paths.root / 'kubectl-cache'}")
    kubectl = ("env", "-i", f"{KUBERNETES.directory}/kubectl", *options)
    lab.hub(*kubectl, "get", "nodes")  # fills its discovery cache
    before = transferred_bytes(lab)
    lab.hub(*kubectl, "get", "pods", "-A", "-o", "json", timeout=TIMEOUT)
    return transferred_bytes(lab) - before


def watching_bytes(lab: Lab) -> int:
    interval = Settings().poll_seconds
    job = Job("bench", unlisted=True)
    with on_hub(lab.name), closing(Session(profiles.load_profile(lab.profile_path))) as session:
        manager = session.require_manager(K3S)
        assert len(manager.read_state_from_watches(job).pods_in("default")) == PODS
        before = transferred_bytes(lab)
        for _reading in range(round(SECONDS / interval)):
            time.sleep(interval)
            manager.read_state_from_watches(job)
        return transferred_bytes(lab) - before
