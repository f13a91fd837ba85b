"""No earlier version and no bin gives back access that was taken away. PAST_SEED=N draws another order of changes."""

import os
from dataclasses import replace

import pytest

from nasclustergui.cluster.side_effects.watch import OUTAGE_CHECK_VARIABLE
from nasclustergui.subsystems.share.mounts import mount_point, mount_unit, snapshot_mount_name
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import holder
from tests.lab.past_rights import ANCHOR, Office, create_people, run_changes
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services import failover_volume, shares
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "disks": 1, "disk_mb": 300, "etcd": False, "shares": True, "snap": True}
SEED = int(os.environ.get("PAST_SEED", "1"))


@pytest.fixture(autouse=True)
def _no_outage_check(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(OUTAGE_CHECK_VARIABLE, "off")


@pytest.fixture(scope="module")
def blank(cluster: Lab) -> Office:
    create_people(cluster)
    if cluster.spec.failover_volume:
        return Office(cluster, failover_volume.ADDRESS, failover_volume.VOLUME, "", is_failover=True)
    return Office(cluster, cluster.address(2), shares.VOLUME, "", is_failover=False)


def new_office(blank: Office, share: str, *options: str) -> Office:
    office = replace(blank, share=share, paths={}, deleted={}, snapshots=[])
    office.create_share(*options)
    office.add("ann", "", ANCHOR)
    return office


def start_second_mount(lab: Lab, node: int) -> None:
    name = snapshot_mount_name(shares.VOLUME)
    client = f"glusterfs --read-only --volfile-server=localhost --volfile-id=/{shares.VOLUME} {mount_point(name)}"
    unit = f"""[Service]
        Type=forking
        ExecStart={client}
        ExecStopPost=-/bin/umount --lazy {mount_point(name)}
        [Install]
        WantedBy=multi-user.target"""
    lab.exec(node, "mkdir", "-p", mount_point(name))
    lab.exec(node, "tee", f"/etc/systemd/system/{mount_unit(name)}", text=unit)
    lab.exec(node, "systemctl", "enable", "--now", mount_unit(name))


def status(lab: Lab) -> str:
    return lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), "status", check=False, timeout=300).stdout


def test_nobody_reads_in_the_past_what_they_may_not_read_today(blank: Office) -> None:
    office = new_office(blank, "seeded", "--user=@sales", "--recycle-bin")
    assert run_changes(office, SEED) == []


def test_new_share_of_a_folder_shows_its_past_only_to_the_former_users(blank: Office) -> None:
    office = new_office(blank, "small", "--user=@sales", "--flat-recycle-bin", "--recycle-bin")
    office.add("ann", "hr", "payroll", "kept")
    payroll = f"{office.take_snapshot().token}/hr/payroll"
    office.delete("ben", "payroll", witness="kept")
    assert office.readable("ben", [payroll, ".recycle-ben/payroll"]) == {payroll, ".recycle-ben/payroll"}
    office.app("share", "delete", "small")
    office.create_share("--user=eve")
    assert office.readable("eve", [ANCHOR, payroll]) == {ANCHOR}
    options = ("--directory=small", "--previous-versions", "--flat-recycle-bin", "--recycle-bin")
    office = replace(office, share="other")
    office.app("share", "create", "other", office.volume, *options)
    assert office.readable("eve", [payroll]) == set()
    assert office.readable("ben", [payroll]) == {payroll}
    office.close("hr")
    assert office.readable("ben", [payroll, ".recycle-ben/payroll", '".recycle-ben/Withheld 1/payroll"']) == set()


def test_denial_from_windows_bounds_the_past(blank: Office) -> None:
    office = new_office(blank, "windows", "--purpose=windows", "--admin=ann")
    office.set_acl("ann", "/", "--add", "ACL:Everyone:ALLOWED/OI|CI/READ")
    office.add("ann", "plans", "open", "denied")
    office.take_snapshot()
    office.set_acl("ann", "plans/denied", "--add", "ACL:Unix Group\\sales:DENIED/0/READ")
    readers = office.readers()
    assert (readers["open"] - readers["denied"], "eve" in readers["denied"]) == ({"ben", "dan"}, True)
    assert office.findings() == []


def test_upgrade_closes_the_snapshots_of_an_earlier_release(blank: Office) -> None:
    office = new_office(blank, "earlier", "--user=@sales")
    lab = office.lab
    office.add("ann", "hr", "salaries")
    node = holder(lab, office.volume) if office.is_failover else 2
    root = failover_volume.MOUNT_POINT if office.is_failover else shares.MOUNT_POINT
    for n in lab.spec.joined_numbers:
        lab.exec(n, "systemctl", "disable", "--now", "nascluster-versions")
    lab.exec(node, "setfattr", "--remove=trusted.nascluster.audience", f"{root}/earlier")
    snapshot = office.take_snapshot(wait=False)
    if office.is_failover:
        directory = f"{root}/.snaps/shares/earlier"
        lab.sh(node, f"systemctl stop nascluster-subvolumes.timer nascluster-subvolumes; chmod 755 {directory}")
        lab.exec(node, "chmod", "711", f"{root}/.snaps", f"{root}/.snaps/shares")
    else:
        directory = f"{root}.snapshots/earlier/.snaps"
        lab.exec(1, "gluster", "volume", "set", office.volume, "features.uss", "on")
        start_second_mount(lab, node)
    lab.exec(node, "net", "conf", "setparm", "earlier", "shadow:snapdir", directory)
    office.close("hr")
    as_login = ("runuser", "-u", "ben", "-g", "users", "--", "cat", f"{directory}/{snapshot.name}/hr/salaries")
    assert wait_until(lambda: lab.exec(node, *as_login, check=False).stdout == "salaries", 60, pause=2)
    before = status(lab)
    run_app(lab, "cluster", "upgrade", "--yes")
    after = status(lab)
    for warning in ("The settings of share earlier need an update", f"The snapshots of {office.volume} are open"):
        assert (warning in before, warning in after) == (True, False), warning
    assert "shows no previous versions" not in after
    assert lab.exec(node, *as_login, check=False).stdout == ""
    assert office.findings() == []
