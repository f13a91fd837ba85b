"""Sample data for the pages that the demo's story does not fill."""

import json
from pathlib import Path

from tests.demo.office.commands import change
from tests.demo.office.names import ARCHIVE, PROJECTS
from tests.demo.office.setup import gluster, put
from tests.lab.cluster import Lab
from tests.lab.paths import node_address, node_name
from tests.lab.services.etcd import etcdctl

LEASE_SECONDS = 86_400


def fill_etcd(lab: Lab) -> None:
    """Register services, and add a user, a lock with a waiter, and an election."""
    for n in (1, 2, 3):
        for service, check in {"web": {"protocol": "tcp"}, "api": {"protocol": "http", "path": "/health"}}.items():
            registration = {"address": node_address(n), "port": 8080, "tags": ["office"], "check": check}
            put(lab, f"services/{service}/instances/{node_name(n)}/{service}", json.dumps(registration))
    for name, value in (("locks/reindex", ""), ("locks/reindex", ""), ("elections/mailer", node_name(1))):
        lease = etcdctl(lab.spec, "lease", "grant", str(LEASE_SECONDS)).stdout.split()[1]
        etcdctl(lab.spec, "put", f"--lease={lease}", f"/office/{name}/{lease}", value)
    for line in (
        "role add intranet",
        "role grant-permission intranet readwrite --prefix=true /office/",
        "user add wiki --new-user-password=not-in-the-recording",
        "user grant-role wiki intranet",
    ):
        etcdctl(lab.spec, *line.split())


def add_safeguards(profile: Path) -> None:
    """Add what the application's own setup would, since the lab's pool is built by hand."""
    change(profile, "gluster", "snapshot", "schedule", PROJECTS, "daily", "--keep=7")
    change(profile, "cluster", "upgrade")
    for volume in (PROJECTS, ARCHIVE):
        change(profile, "gluster", "volume", "verify", volume)


def add_silence(profile: Path) -> None:
    change(profile, "monitoring", "silence", "create", "cpu", "--in=6h", "--for=2h", "--reason=Nightly indexing")


def start_profiling(lab: Lab) -> None:
    gluster(lab, "volume", "profile", PROJECTS, "start")
