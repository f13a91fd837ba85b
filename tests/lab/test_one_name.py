"""With three failover volumes on three nodes, every share opens by the one name, at every address."""

import json
import sys

import pytest

from tests.lab.cluster import Lab
from tests.lab.failover_cluster import wait_until_recovered
from tests.lab.one_name import (
    ADDRESSES,
    LOGIN,
    NAME,
    WindowsLikeClient,
    assert_all_open,
    assert_spread,
    by_name,
    create_further_volumes,
    holders,
    label_share,
)
from tests.lab.procs import wait_until
from tests.lab.services.failover_volume import ADDRESS, VOLUME
from tests.lab.services.shares import SMB_USER
from tests.lab.smb_cluster import create_user, run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {
    "nodes": 3,
    "disks": 0,
    "etcd": False,
    "gluster": False,
    "shares_installed": True,
    "failover_volume": True,
    "memory_mb": 2048,
}
SHARES = {"sales": VOLUME, "Büro scans": "second", "home": "third", "secret": "third"}
OPTIONS = {"home": ("--purpose=homes",), "secret": ("--hidden",), "Büro scans": ("--directory=scans",)}
EVERY_ADDRESS = tuple(ADDRESSES.values())


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Lab:
    create_further_volumes(cluster)
    create_user(cluster, SMB_USER)
    for share, volume in SHARES.items():
        run_app(cluster, "share", "create", share, volume, *OPTIONS.get(share, ()), "--yes")
        label_share(cluster, ADDRESS, share)
    return cluster


def show_with_record(lab: Lab, address: str, *options: str) -> str:
    """Run `share show` on a workstation whose hosts file has the name."""
    hosts = lab.paths.root / "hosts"
    hosts.write_text(f"{address} {NAME}\n")
    private_hosts = ("unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', str(hosts))
    program = (sys.executable, "-m", "nasclustergui", "--cluster", str(lab.profile_path))
    return lab.hub(*private_hosts, *program, "share", "show", "sales", *options, timeout=300).stdout


def test_every_share_opens_at_every_address(office: Lab) -> None:
    assert_spread(office)
    assert_all_open(office, SHARES, EVERY_ADDRESS)
    assert office.sh(holders(office)["third"], "ls /srv/failover/third/home/*/label").stdout.count(SMB_USER) == 1


def test_only_smbd_sees_the_referrals(office: Lab) -> None:
    assert len({office.exec(n, "testparm", "-s").stdout for n in office.spec.numbers}) == 1
    for address in EVERY_ADDRESS:
        listing = office.hub("smbclient", f"--list={address}", LOGIN, "--grepable").stdout
        roots = office.hub("rpcclient", address, LOGIN, "--command=dfsenum 1", check=False).stdout
        assert "|sales|" in listing
        assert "secret" not in listing + roots


def test_name_is_given_only_where_it_leads_to_the_cluster(office: Lab) -> None:
    shown = json.loads(show_with_record(office, ADDRESSES["third"], "--json"))
    assert shown["connect_by_name"]["windows"] == rf"\\{NAME}\sales"
    assert shown["connect"]["windows"] == rf"\\{ADDRESS}\sales"
    text = show_with_record(office, office.address(1))
    assert rf"\\{NAME}" not in text
    assert f"give it an A record for {ADDRESS}" in text


def test_client_with_one_guid_follows_the_volume_there_and_back(office: Lab) -> None:
    before = holders(office)
    host = before["second"]
    client = WindowsLikeClient(office)

    def move_to(n: int) -> None:
        run_app(office, "failover-volume", "move", VOLUME, f"node{n}", "--yes")

    def assert_reads() -> None:
        for address in EVERY_ADDRESS[:2]:
            assert wait_until(lambda address=address: client.reads_label(address, "sales"), 20, pause=1), address

    def processes() -> list[str]:
        connections = json.loads(office.exec(host, "smbstatus", "--json", "--shares").stdout)["tcons"].values()
        return [item["server_id"]["pid"] for item in connections if item["service"] in ("Büro scans", "sales")]

    with client.connected(ADDRESSES["second"], "Büro scans"):
        assert wait_until(processes, 30)
        move_to(host)
        with client.connected(ADDRESS, "sales"):
            assert wait_until(lambda: len(processes()) == 2, 30)
            assert len(set(processes())) == 1
    assert_reads()
    with client.connected(ADDRESSES["second"], "sales"):
        move_to(before[VOLUME])
        move_to(host)
        assert_reads()
    move_to(before[VOLUME])
    assert_reads()


def test_shares_open_after_a_power_cut_and_the_return(office: Lab) -> None:
    n = holders(office)[VOLUME]
    office.unplug(n)
    office.poweroff(n)
    try:
        assert_all_open(office, SHARES, EVERY_ADDRESS)
    finally:
        office.plug(n)
        office.poweron(n)
    wait_until_recovered(office)
    assert_spread(office)
    assert_all_open(office, SHARES, EVERY_ADDRESS)


def test_stale_referral_is_removed_or_else_reported(office: Lab) -> None:
    n = holders(office)[VOLUME]
    unit = f"nascluster-volume@{VOLUME}"
    write = rf"printf '[sales]\nmsdfs proxy = \\%s\\sales\n' {ADDRESS} > /run/nascluster-referrals/{VOLUME}.referrals"
    office.sh(n, write)
    assert_all_open(office, ["sales"], [ADDRESS])
    office.sh(n, f"systemctl stop {unit} && {write}")
    try:
        assert "NT_STATUS_BAD_NETWORK_NAME" in by_name(office, ADDRESS, "sales", "ls")
        assert f"node{n} refuses shares that it should serve: sales" in run_app(office, "share", "list")
    finally:
        office.exec(n, "systemctl", "start", unit)
    assert_all_open(office, ["sales"], EVERY_ADDRESS)


def test_upgrade_gives_an_earlier_samba_its_referrals(office: Lab) -> None:
    n = holders(office)["third"]
    drop_in = "/etc/systemd/system/smbd.service.d/nascluster-volumes.conf"
    office.sh(n, f"sed -i '/^Exec.*Pre.*referrals/d' {drop_in} && systemctl daemon-reload && systemctl restart smbd")
    assert "NT_STATUS_BAD_NETWORK_NAME" in by_name(office, ADDRESSES["third"], "sales", "ls")
    assert "open only at their volume's address" in run_app(office, "share", "list")
    run_app(office, "cluster", "upgrade", "--yes")
    assert_all_open(office, SHARES, EVERY_ADDRESS)
    assert run_app(office, "drift") == "No drift\n"


def test_deleted_share_leaves_no_referral(office: Lab) -> None:
    run_app(office, "share", "delete", "secret", "--yes")
    for n in office.spec.numbers:
        assert wait_until(lambda n=n: "secret" not in office.sh(n, "cat /run/nascluster-referrals/*").stdout, 30)
