"""No deletion is final, on both kinds of volume. NAS_DELETION_SEED draws other names."""

import pytest

from nasclustergui.cluster.side_effects.watch import OUTAGE_CHECK_VARIABLE
from tests.lab.cluster import Lab
from tests.lab.deletions import NEWCOMER, DeletionTrial, Site
from tests.lab.failover_cluster import holder
from tests.lab.services import failover_volume, shares
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER
from tests.lab.smb_cluster import create_user, run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares": True, "failover_volume": True, "memory_mb": 2048}
BIN = f".recycle-{SMB_USER}"


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Lab:
    create_user(cluster, NEWCOMER)
    return cluster


@pytest.fixture(scope="module", params=["failover", "gluster"])
def volume(request: pytest.FixtureRequest, office: Lab) -> Site:
    if request.param == "gluster":
        return Site(office, shares.VOLUME, shares.MOUNT_POINT, node=1, address=office.address(1))
    node = holder(office, failover_volume.VOLUME)
    address = failover_volume.ADDRESS
    return Site(office, failover_volume.VOLUME, failover_volume.MOUNT_POINT, node, address, is_failover=True)


@pytest.fixture(scope="module")
def team(volume: Site) -> Site:
    return volume.with_share("team", "--macos")


def enforce_quotas_at_once(site: Site) -> None:
    for timeout in () if site.is_failover else ("soft-timeout", "hard-timeout"):
        site.on_node(f"gluster volume quota {site.volume} {timeout} 0")


def stream_of(site: Site, path: str) -> str:
    return site.client(f'get "{path}:tags" -')


def test_clashing_and_long_names(volume: Site) -> None:
    site = volume.with_share("names", *(["--previous-versions"] if volume.is_failover else []))
    assert DeletionTrial(site).delete_and_find_lost() == []
    assert site.fetch("work") == {}
    assert {"work/Notes", "work/Copy #1 of plan.txt"} <= site.fetch(BIN).keys()

    site.client(f"del {BIN}/work/Notes")
    site.delete(site.save(["draft.tmp"]))
    assert not {"work/Notes", "draft.tmp"} & site.fetch(BIN).keys()


def test_size_limit(volume: Site) -> None:
    site = volume.with_share("limited", "--size-limit=10MB", "--macos")
    enforce_quotas_at_once(site)
    trial = DeletionTrial(site)
    tagged = site.save(["tagged/offer"])
    site.client("put /etc/passwd tagged/offer:tags")
    if not site.is_failover:
        site.on_node(f"gluster volume quota {site.volume} limit-usage /{site.share}/work 1MB")
        site.fill("work")
    site.fill()

    assert trial.delete_and_find_lost() == []
    site.delete(tagged)
    assert "root:" in stream_of(site, f"{BIN}/tagged/offer")
    assert "NT_STATUS_DISK_FULL" in site.client("put /bin/bash large")


def test_limit_below_the_usage(volume: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(OUTAGE_CHECK_VARIABLE, "off")  # It would rightly report that the share is full.
    site = volume.with_share("lowered", "--flat-recycle-bin")
    trial = DeletionTrial(site)
    site.on_node("dd if=/dev/urandom of=film bs=1M count=15 conv=fsync")
    run_app(site.lab, "share", "set", site.share, "--size-limit=10MB", "--yes")
    site.fill()
    assert trial.delete_and_find_lost() == []


def test_limit_per_user(volume: Site) -> None:
    site = volume.with_share("homes", "--purpose=homes", "--user-limit=10MB")
    trial = DeletionTrial(site, users=(SMB_USER,))
    site.fill()
    assert trial.delete_and_find_lost() == []


def test_full_volume(volume: Site) -> None:
    site = volume.with_share("full")
    trial = DeletionTrial(site)
    with site.full_volume():
        assert trial.delete_and_find_lost() == []


def test_streams_stay_with_their_file(team: Site) -> None:
    documents = team.save(["offer", "tagged/letter"])
    team.client(*(f"put /etc/passwd {path}:tags" for path in documents))
    team.delete(documents)
    assert "root:" in stream_of(team, f"{BIN}/offer")
    assert "root:" in stream_of(team, f"{BIN}/tagged/letter")


def test_what_cannot_be_moved_stays_in_place(team: Site) -> None:
    documents = team.save(["mounted/offer"])
    team.client("put /etc/passwd mounted/offer:tags")
    team.on_node("mount --bind mounted mounted")
    try:
        team.delete(documents)
    finally:
        team.on_node("umount --lazy mounted")
    assert team.fetch("mounted") == {"offer": documents["mounted/offer"]}
    assert "root:" in stream_of(team, "mounted/offer")
    assert "Invalid cross-device link" in team.on_node("journalctl -t nascluster-recycle")


@pytest.mark.parametrize(
    "obstacle", ["touch", "mkdir", "ln -s .", f"install -d -m 700 -o {NEWCOMER}", f"install -d -m 500 -o {SMB_USER}"]
)
def test_bin_is_created_whatever_has_its_name(team: Site, obstacle: str) -> None:
    documents = team.save(["closed/offer"])
    team.on_node(f"rm -rf .recycle-*; chmod g-w .; {obstacle} {BIN}")
    try:
        team.delete(documents)
    finally:
        team.on_node("chmod g+w .")
    assert documents["closed/offer"] in team.fetch(BIN).values()


def test_windows_acl_that_allows_only_the_deletion(volume: Site) -> None:
    site = volume.with_share("windows", "--purpose=windows", f"--admin={SMB_USER}")
    documents = site.save(["board/minutes"])
    for path, rights in (("/", "READ"), ("board", "READ"), ("board/minutes", "FULL")):
        login = f"--user={SMB_USER}%{SMB_PASSWORD}"
        site.lab.hub("smbcacls", f"//{site.address}/{site.share}", path, login, f"--set=ACL:S-1-1-0:ALLOWED/0/{rights}")
    site.delete(documents, NEWCOMER)
    assert site.on_node(f"cat .recycle-{NEWCOMER}/board/minutes") == documents["board/minutes"]


def test_killed_guard_is_replaced(team: Site) -> None:
    documents = team.save(["after/offer"])
    team.on_node("kill -KILL $(pgrep --newest --full '^/usr/bin/python3 .*start_smbd.py')")
    team.delete(documents)
    assert team.missing_from_bin(documents) == []


def test_signals_lose_nothing(team: Site) -> None:
    """SIGHUP interrupts smbd's calls as SIGTERM does, but lets it go on. Each one takes smbd a while."""
    documents = team.save(f"many/{number}" for number in range(60))
    signals = "while sleep 0.2; do kill -HUP $$(pgrep --parent $$(cat /run/samba/smbd.pid)); done"
    team.on_node(f"systemd-run --collect --unit=signals --property=RuntimeMaxSec=300 sh -c '{signals}'")
    try:
        output = team.delete(documents)
    finally:
        team.on_node("systemctl stop signals")
    assert team.missing_from_bin(documents) == [], output
