"""Nodes of a CTDB cluster give up their duties before they go down, and clients lose no acknowledged write."""

import pytest

from tests.lab.cluster import Lab
from tests.lab.power import wait_until_off
from tests.lab.real_shutdown import shut_down_like_real_machines, take_abandoned_duties
from tests.lab.rolling_maintenance import boot_id, maintain
from tests.lab.services.shares import create_share, wait_for_ctdb
from tests.lab.smb_cluster import (
    SETUP,
    ConnectedClient,
    leader,
    revive,
    run_app,
    wait_for_floating_address,
    write_through_rolling_reboot,
)

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "shares_installed": True}
HOOKS = ("nascluster-stop-bricks", "nascluster-hand-over-ctdb")


@pytest.fixture(scope="module", autouse=True)
def clustered(cluster: Lab) -> None:
    run_app(cluster, *SETUP, "--yes")
    create_share(cluster.spec)
    shut_down_like_real_machines(cluster)


def test_rolling_reboot_hands_everything_over_and_loses_no_write(cluster: Lab) -> None:
    before = {n: boot_id(cluster, n) for n in (1, 2, 3)}
    clients = write_through_rolling_reboot(cluster)
    for n, old_boot_id in before.items():
        assert boot_id(cluster, n) != old_boot_id
        assert take_abandoned_duties(cluster, n) == []
    for client in clients:
        assert client.lost_files() == []


def test_leader_hands_everything_over_when_it_is_shut_down(cluster: Lab) -> None:
    n = leader(cluster)
    with ConnectedClient(cluster, wait_for_floating_address(cluster, n)) as client:
        client.wait_for_writes()
        run_app(cluster, "node", "shutdown", f"node{n}", "--yes")
        wait_until_off(cluster, n)
        client.wait_for_writes()
    revive(cluster, n)
    assert take_abandoned_duties(cluster, n) == []
    assert client.lost_files() == []


def test_node_that_fails_to_reboot_keeps_serving(cluster: Lab) -> None:
    n = leader(cluster)
    bricks = cluster.exec(n, "pgrep", "glusterfsd").stdout
    cluster.exec(n, "systemctl", "mask", "--runtime", "reboot.target")
    for _attempt in range(2):  # The second one finds the units of the first.
        result = maintain(cluster, f"node{n}", "--reboot", check=False)
        assert f"Reboot node{n} (node{n}): failed" in result.stdout, result.stdout + result.stderr
    cluster.exec(n, "systemctl", "unmask", "--runtime", "reboot.target")
    assert cluster.exec(n, "systemctl", "is-active", *HOOKS).stdout.split() == ["active", "active"]
    cluster.exec(n, "systemctl", "stop", *HOOKS)
    wait_for_ctdb(cluster.spec)
    assert leader(cluster) == n
    assert cluster.exec(n, "pgrep", "glusterfsd").stdout == bricks
    run_app(cluster, "node", "maintain", "--end", "--yes")


def test_plain_shutdown_abandons_the_duties(cluster: Lab) -> None:
    """The control for the tests above."""
    n = leader(cluster)
    address = wait_for_floating_address(cluster, n)
    cluster.exec(n, "systemctl", "poweroff", check=False)
    wait_until_off(cluster, n)
    revive(cluster, n)
    abandoned = " ".join(take_abandoned_duties(cluster, n))
    assert all(duty in abandoned for duty in ("glusterfsd", "leader", address)), abandoned
