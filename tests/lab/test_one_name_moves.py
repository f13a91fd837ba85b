"""Shares keep their path while they are spread over three failover volumes, beside a share on GlusterFS."""

import re
import socket

import pytest

from tests.lab.backup_commands import distant_schedules, password_option, run_json
from tests.lab.backup_runner import install_restic, start_rest_server
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import Writer, wait_until_recovered
from tests.lab.one_name import (
    ADDRESSES,
    LOGIN,
    assert_all_open,
    assert_spread,
    by_name,
    create_further_volumes,
    holders,
    label_share,
)
from tests.lab.procs import wait_until
from tests.lab.services.failover_volume import ADDRESS, VOLUME
from tests.lab.services.shares import FLOATING_ADDRESSES, SHARE, SMB_USER
from tests.lab.smb_cluster import run_app
from tests.lab.test_share_announcements import PACKAGES, browse

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares": True, "failover_volume": True, "memory_mb": 2048}
MOVING = "moving"
SHARES = (SHARE, MOVING, "macs")
EVERY_ADDRESS = (*FLOATING_ADDRESSES, *ADDRESSES.values())


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Lab:
    create_further_volumes(cluster)
    settings = ("--purpose=windows", f"--admin={SMB_USER}", "--macos", "--size-limit=50MiB")
    run_app(cluster, "share", "create", MOVING, VOLUME, *settings, "--yes", protects=True)
    run_app(cluster, "share", "create", "macs", "third", "--purpose=time-machine", "--size-limit=50MB", "--yes")
    for share in SHARES:
        label_share(cluster, FLOATING_ADDRESSES[0], share)
    return cluster


def client_view(lab: Lab, address: str) -> list[str]:
    details = by_name(lab, address, MOVING, "allinfo budget").splitlines()
    kept = [line for line in details if line.startswith(("create_time", "write_time", "attributes", "stream"))]
    return [lab.hub("smbcacls", f"//{address}/{MOVING}", "budget", LOGIN).stdout, *dict.fromkeys(kept)]


def test_both_kinds_open_at_every_address(office: Lab) -> None:
    assert_spread(office)
    assert_all_open(office, SHARES, EVERY_ADDRESS)


def test_share_moves_to_another_node_with_all_that_it_has(office: Lab) -> None:
    install_restic(office)
    start_rest_server(office, 3, 8000, "--no-auth")
    target = f"--target=rest:http://node3:8000/nightly {password_option(office)}"
    run_json(office, f"backup create nightly --volume={VOLUME} {target} {distant_schedules()} --yes")
    by_name(office, ADDRESS, MOVING, "put /etc/passwd budget; put /etc/group budget:notes; put /etc/group old; del old")
    office.hub("smbcacls", f"//{ADDRESS}/{MOVING}", "budget", LOGIN, "--add", "ACL:S-1-5-32-546:DENIED/0/FULL")
    view = client_view(office, ADDRESS)
    assert "DENIED" in view[0]
    assert any(":notes" in line for line in view)

    with Writer(office, MOVING, flushes=False, interval=1) as writer:
        writer.wait_for_writes()
        assert "holds both volumes" in run_app(office, "share", "move", MOVING, "second", "--yes")
    assert writer.lost_files() == []  # At the old address
    assert_spread(office)
    assert_all_open(office, SHARES, EVERY_ADDRESS)
    assert set(client_view(office, ADDRESSES["second"])) >= set(view[:5])
    listing = by_name(office, ADDRESS, MOVING, f"put /etc/group new; del new; ls .recycle-{SMB_USER}/*")
    assert all(re.search(rf"\b{word}\b", listing) for word in ("old", "new", "51200 blocks")), listing
    n = holders(office)["second"]
    office.exec(n, "systemctl", "start", "nascluster-subvolumes", timeout=300)
    assert "auto-" in office.exec(n, "ls", f"/srv/failover/second/.snaps/shares/{MOVING}").stdout

    before = holders(office)
    run_app(office, "backup", "run", "nightly", "--yes")
    assert wait_until(lambda: holders(office) == before, 120, pause=2)
    protection = run_json(office, "backup protection")
    assert next(item for item in protection if item["name"] == MOVING)["last_backup"]
    run_app(office, "share", "move-delete-copy", MOVING, "--yes", f"--confirm={MOVING}")


def test_time_machine_is_announced_at_its_volume(office: Lab) -> None:
    PACKAGES.add_to(office)
    run_app(office, "share", "server", "set", "--announce", "--yes")
    assert wait_until(lambda: browse(office)["adisk"], 60, pause=2)
    (records,) = browse(office)["adisk"].values()
    assert "dk0=adVN=macs" in records
    assert "\x09NAS-third" in records
    assert socket.inet_aton(ADDRESSES["third"]).decode("latin-1") in records
    assert socket.inet_aton(FLOATING_ADDRESSES[0]).decode("latin-1") not in records


def test_volumes_spread_again_when_a_node_returns(office: Lab) -> None:
    n = holders(office)["second"]
    office.exec(n, "ctdb", "disable")
    assert wait_until(lambda: n not in holders(office).values(), 120, pause=2)
    assert_all_open(office, SHARES, EVERY_ADDRESS)
    office.exec(n, "ctdb", "enable")
    wait_until_recovered(office)
    assert_spread(office)
    assert_all_open(office, SHARES, EVERY_ADDRESS)
