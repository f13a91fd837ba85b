"""How long a share is unavailable after the silent death of a node, and during a rolling reboot.

The outage is the longest time between two files of a client that connects every second. It is wall time, most of which
is spent in timeouts.

A rolling reboot is compared with the shorter of two silent deaths. Its pause is the longest time between two writes of
any client, with one on each floating address. These clients keep their connections, in the silent deaths too.
"""

from collections.abc import Iterator

from tests.bench.measure import Figure, fraction
from tests.lab.cluster import Lab
from tests.lab.real_shutdown import shut_down_like_real_machines
from tests.lab.requirements import unavailable_reason
from tests.lab.services.shares import create_share
from tests.lab.smb_cluster import (
    SETUP,
    ConnectedClient,
    WritingClient,
    leader,
    revive,
    run_app,
    write_through_rolling_reboot,
    write_through_silent_death,
)
from tests.tools.stale_labs import process_lab_name

NAME = process_lab_name("bench")
VICTIMS = ("the leader", "another node")
WITH_BASELINE = True
LAB = True
TIMEOUT = 1800
TINY = {"VICTIMS": ("the leader",), "WITH_BASELINE": False}


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(nodes=3, name=NAME, disks=1, etcd=False, shares_installed=True) as lab:
        run_app(lab, *SETUP, "--yes")
        create_share(lab.spec)
        if WITH_BASELINE:
            yield rolling_reboot_figure(lab)
        tuned = list(outages(lab))
    if not WITH_BASELINE:
        yield Figure("SMB: outage without the leader", f"{tuned[0]:.1f} s")
        return
    with Lab.up(nodes=3, name=NAME, disks=1, etcd=False, shares=True) as lab:
        stock = list(outages(lab))
    for victim, ours, baseline in zip(VICTIMS, tuned, stock, strict=True):
        detail = f"{ours:.1f} s / {baseline:.1f} s; no acknowledged file was lost"
        yield fraction(f"SMB: outage without {victim} / stock settings", ours, baseline, 3, detail)


def rolling_reboot_figure(lab: Lab) -> Figure:
    shut_down_like_real_machines(lab)
    clients = write_through_rolling_reboot(lab)
    assert not any(client.lost_files() for client in clients)
    planned = max(client.longest_outage() for client in clients)
    silent = min(outages(lab, ConnectedClient))
    writes = sum(len(client.acknowledged_files()) for client in clients)
    detail = f"{planned:.1f} s / {silent:.1f} s; none of {writes} acknowledged writes was lost in the reboot"
    return fraction("SMB: pause in a rolling reboot / after a silent death", planned, silent, 3, detail)


def outages(lab: Lab, client_type: type[WritingClient] = WritingClient) -> Iterator[float]:
    for victim in VICTIMS:
        n = leader(lab) if victim == "the leader" else leader(lab) % 3 + 1
        client = write_through_silent_death(lab, n, client_type)
        if client_type is WritingClient:  # The other also counts files that were still open, which a crash may lose.
            assert client.lost_files() == []
        yield client.longest_outage()
        revive(lab, n)
