"""With the application closed, an unplugged node is one mail and its return another, and the shares are said to work.

Each outage lasts five minutes. With NAS_LAB_OUTAGE_SECONDS=0, it ends as soon as its mail has arrived.
"""

import os
import time
from collections.abc import Iterator
from contextlib import ExitStack
from itertools import chain

import pytest

from nasclustergui.subsystems.share.volume_options import FAILOVER_OPTIONS
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.paths import HUB_ADDRESS
from tests.lab.procs import wait_until
from tests.lab.services.shares import FLOATING_ADDRESSES, VOLUME, wait_for_ctdb
from tests.lab.test_monitoring_delivery import nas, printed
from tests.support.loopback_alerting import read_mail, smtp_sink

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "disk_mb": 300, "shares": True, "os": "debian13"}  # The host need not have nftables
SUBPARTS = ("central", "standby", "other")
OUTAGE_SECONDS = float(os.environ.get("NAS_LAB_OUTAGE_SECONDS", "300"))
QUIET_SECONDS = 100  # Longer than a rule's minute and a group's wait, after which a false mail would have come
HOST_LOAD = ("cpu", "memory", "disk-full", "disk-waits", "raid-degraded")


@pytest.fixture(scope="module")
def mails(cluster: Lab) -> Iterator[list[bytes]]:
    """node1 is the central node, node2 the standby, and the workstation the mail server."""
    received: list[bytes] = []
    with ExitStack() as stack:
        with on_hub(cluster.name):
            server = stack.enter_context(smtp_sink(received, HUB_ADDRESS))
        for n in cluster.spec.numbers:
            cluster.exec(n, "ip", "route", "replace", "default", "via", HUB_ADDRESS)
        # As after the application's setup. With the stock timeouts, CTDB may ban a healthy node in the failover.
        cluster.exec(1, "gluster", "volume", "set", VOLUME, *chain(*FAILOVER_OPTIONS.items()))
        nas(cluster, "monitoring", "setup", "node1", "--standby", "node2", "--yes")
        nas(cluster, "monitoring", "silence", "create", *HOST_LOAD, "--for", "2h", "--reason", "shared host", "--yes")
        smtp = ("--server", server, "--sender", "nas@example.org", "--no-tls")
        nas(cluster, "monitoring", "receiver", "set", "--mail", "anna@example.org", *smtp, "--yes")
        answer = ("monitoring", "query", "bottomk(1, nascluster:work_answer) unless on () nascluster:in_doubt")
        assert wait_until(lambda: "All shares work" in printed(cluster, *answer), 300, pause=5.0)
        # The copies of a node that is down are carried over from before, so each must have been seen once.
        copies = ("monitoring", "query", "nascluster:brick_copies")
        assert wait_until(
            lambda: all(f"node{n}" in printed(cluster, *copies) for n in cluster.spec.numbers), 120, pause=5.0
        )
        yield received


def write_file(lab: Lab, address: str) -> None:
    lab.hub("smbclient", f"//{address}/team", "-U", "alice%lab-alice", "-c", "put /etc/hostname written")


@pytest.mark.parametrize("n", [1, 2, 3], ids=SUBPARTS)
def test_unplugged_node_is_one_mail_and_its_return_another(cluster: Lab, mails: list[bytes], n: int) -> None:
    earlier = len(mails)
    unplugged_at = time.monotonic()
    cluster.unplug(n)
    try:
        assert wait_until(lambda: mails[earlier:], 300, pause=1.0)
        for address in FLOATING_ADDRESSES:
            write_file(cluster, address)
        time.sleep(max(0.0, unplugged_at + OUTAGE_SECONDS - time.monotonic()))
    finally:
        cluster.plug(n)
    wait_until(lambda: mails[earlier + 1 :], 300, pause=1.0)
    time.sleep(QUIET_SECONDS)
    received = [read_mail(mail) for mail in mails[earlier:]]
    assert [subject for subject, _lines in received] == [
        f"{cluster.name}: node{n} is down; files remain available",
        f"{cluster.name}: node{n} is back; files remain available",
    ], received
    advice = f"Check the power and network of node{n}."
    assert received[0].lines == ("All shares work.", "Two of three copies are left.", advice, f"node{n} is down.")
    assert received[1].lines[0] == "All shares work."
    wait_for_ctdb(cluster.spec)


def test_outages_in_a_row_repeat_no_mail(cluster: Lab, mails: list[bytes]) -> None:
    """Prometheus still resends the first outage's end while the central node goes and returns."""
    earlier = len(mails)
    expected = []
    for n in (3, 1):
        for change, event in ((cluster.unplug, "is down"), (cluster.plug, "is back")):
            change(n)
            expected.append(f"{cluster.name}: node{n} {event}; files remain available")
            wait_until(lambda: len(mails) >= earlier + len(expected), 300, pause=1.0)
    time.sleep(QUIET_SECONDS)
    assert [read_mail(mail).subject for mail in mails[earlier:]] == expected
    wait_for_ctdb(cluster.spec)


def test_failed_disk_is_one_mail(cluster: Lab, mails: list[bytes]) -> None:
    earlier = len(mails)
    cluster.exec(3, "xfs_io", "-x", "-c", "shutdown", "/bricks/d1")
    assert wait_until(lambda: mails[earlier:], 300, pause=1.0)
    time.sleep(QUIET_SECONDS)
    ((subject, lines),) = map(read_mail, mails[earlier:])
    assert subject == f"{cluster.name}: a disk in node3 has failed; files remain available"
    assert lines[:2] == ("All shares work.", "Two of three copies are left.")
