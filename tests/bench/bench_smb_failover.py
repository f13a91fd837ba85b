"""How long a share is unavailable after the silent death of a node: after `share setup`, and with stock timeouts.

The outage is the longest time between two files of a client that connects every second. It is wall time, most of which
is spent in timeouts.
"""

from __future__ import annotations

from collections.abc import Iterator

from tests.bench.measure import Figure, fraction
from tests.lab.cluster import Lab
from tests.lab.requirements import unavailable_reason
from tests.lab.services.shares import create_share
from tests.lab.smb_cluster import SETUP, leader, revive, run_app, write_through_silent_death
from tests.tools.stale_labs import process_lab_name

NAME = process_lab_name("bench")
VICTIMS = ("the leader", "another node")
WITH_BASELINE = True
LAB = True
TIMEOUT = 900
TINY = {"VICTIMS": ("the leader",), "WITH_BASELINE": False}


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(nodes=3, name=NAME, disks=1, etcd=False, shares_installed=True) as lab:
        run_app(lab, *SETUP, "--yes")
        create_share(lab.spec)
        tuned = list(outages(lab))
    if not WITH_BASELINE:
        yield Figure("SMB: outage without the leader", f"{tuned[0]:.1f} s")
        return
    with Lab.up(nodes=3, name=NAME, disks=1, etcd=False, shares=True) as lab:
        stock = list(outages(lab))
    for victim, ours, baseline in zip(VICTIMS, tuned, stock, strict=True):
        detail = f"{ours:.1f} s / {baseline:.1f} s; no acknowledged file was lost"
        yield fraction(f"SMB: outage without {victim} / stock settings", ours, baseline, 3, detail)


def outages(lab: Lab) -> Iterator[float]:
    for victim in VICTIMS:
        n = leader(lab) if victim == "the leader" else leader(lab) % 3 + 1
        client = write_through_silent_death(lab, n)
        assert client.lost_files() == []
        yield client.longest_outage()
        if victim != VICTIMS[-1]:
            revive(lab, n)
