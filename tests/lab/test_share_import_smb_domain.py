"""Imports over SMB from a standalone Samba and from a domain member, onto both kinds of volume of a domain's cluster.

The cluster runs Debian 13, and the sources the host's system. The kernel's RBD client is a stand-in.
"""

import re
from collections.abc import Iterator

import pytest

from tests.lab import domain_controller
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.domain_controller import GROUP, MEMBER, OUTSIDER, PASSWORDS, REALM, DomainController
from tests.lab.failover_cluster import CEPH_LAB, holder
from tests.lab.services import failover_volume, shares
from tests.lab.services.shares import SMB_PASSWORD
from tests.lab.share_permissions import add_accounts
from tests.lab.smb_cluster import run_app
from tests.lab.standalone_nas import COPY_PROGRAMS, SCRIPTS, StandaloneNas, running_nas

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = CEPH_LAB | {"nodes": 4, "joined": 3, "gluster": True, "disks": 1, "shares": True}
Nas = StandaloneNas
SIGNING = "server signing = mandatory"
ENCRYPTION = "server smb encrypt = required"
ADDRESSES = {shares.VOLUME: shares.FLOATING_ADDRESSES[0], failover_volume.VOLUME: failover_volume.ADDRESS}
DELETED_ACCOUNT = 9999
DOMAIN_ACLS = {
    "group": rf"ACL:LAB\{GROUP}:ALLOWED/OI|CI/CHANGE",
    "user-and-group": rf"ACL:LAB\{MEMBER}:ALLOWED/OI|CI/READ,ACL:LAB\{GROUP}:ALLOWED/OI|CI/CHANGE",
    "group-denied": rf"ACL:LAB\{GROUP}:DENIED/OI|CI/0x116,ACL:LAB\Domain Users:ALLOWED/OI|CI/FULL",
    "own": rf"OWNER:LAB\{OUTSIDER},ACL:LAB\{OUTSIDER}:ALLOWED/OI|CI/FULL,ACL:S-1-5-18:ALLOWED/OI|CI/FULL",
    "builtin": "ACL:S-1-5-32-545:ALLOWED/OI|CI/READ,ACL:S-1-5-32-544:ALLOWED/OI|CI/FULL",
    "local-namesake": f"ACL:NAS5001\\{MEMBER}:ALLOWED/OI|CI/FULL",
}
_JOIN = f"""
echo nameserver $1 >/etc/resolv.conf
sed -i -E 's/^(passwd|group):.*/\\1: files winbind/' /etc/nsswitch.conf
sed -i 's/^admin users.*/& LAB\\\\Administrator/' /etc/samba/smb.conf
cat >>/etc/samba/smb.conf <<END
[global]
security = ads
realm = {REALM}
workgroup = LAB
idmap config * : range = 10000-19999
idmap config LAB : backend = rid
idmap config LAB : range = 500000-599999
END
PASSWD=$2 net ads join --no-dns-updates --user=Administrator
winbindd
wbinfo --ping-dc
restart-samba
"""


@pytest.fixture(scope="module")
def run(cluster: Lab) -> CommandLine:
    volume, address = failover_volume.VOLUME, failover_volume.ADDRESS
    run_app(
        cluster, "failover-volume", "create", volume, f"--size={failover_volume.SIZE}", f"--address={address}", "--yes"
    )
    add_accounts(cluster)
    controller = DomainController(cluster, 4)
    controller.provision()
    run_app(cluster, "share", "domain", "join", REALM.lower(), *controller.login_options(), "--yes")
    COPY_PROGRAMS.add_to(cluster, holder(cluster, volume))
    return CommandLine(cluster)


@pytest.fixture(scope="module")
def standalone(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nas]:
    network = cluster.paths.hub_netns_file
    with running_nas(tmp_path_factory.mktemp("standalone"), "10.77.0.50", first_id=2001, network=network) as nas:
        yield nas


@pytest.fixture(scope="module")
def member(cluster: Lab, run: CommandLine, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nas]:
    directory = tmp_path_factory.mktemp("member")
    network = cluster.paths.hub_netns_file
    with running_nas(directory, "10.77.0.51", first_id=5001, network=network, packages=domain_controller.SOURCE) as nas:
        nas.run("sh", "-ec", _JOIN, "sh", cluster.address(4), PASSWORDS["Administrator"])
        (directory / "password").write_text(PASSWORDS["Administrator"])
        yield nas


def move_in(cluster: Lab, run: CommandLine, old: Nas, user: str, share: str, volume: str, protection: str) -> None:
    run(f"share create {share} {volume} --purpose windows --macos --admin alice --yes")
    node = f"node{holder(cluster, failover_volume.VOLUME)}"
    source = f"'smb://{user}@{old.address}/office' --password-file {old.directory}/password"
    with old.configured(protection, section="global"):
        run(f"share import create {share} {source} --permissions source --node {node} --yes")
        run(f"share import copy {share} --yes")
        run(f"share import verify {share} --yes")
    run(f"share import finish {share} --yes")


@pytest.mark.parametrize(("volume", "protection"), [(shares.VOLUME, SIGNING), (failover_volume.VOLUME, ENCRYPTION)])
def test_standalone_server_moves_in(
    cluster: Lab, run: CommandLine, standalone: Nas, volume: str, protection: str
) -> None:
    old = standalone
    share = f"local-{volume}"
    old.sh("cd ..; rm -r office; mkdir office")
    old.add_sample_files()
    old.sh("rm links/pipe links/inside links/outside")
    move_in(cluster, run, old, "alice", share, volume, protection)
    assert old.view_of_samples(ADDRESSES[volume], share) == old.view_of_samples(old.address)
    rights = old.rights_in_samples(old.address)
    assert len(set(rights.values())) >= 4
    assert old.rights_in_samples(ADDRESSES[volume], share) == rights


@pytest.mark.parametrize(("volume", "protection"), [(shares.VOLUME, ENCRYPTION), (failover_volume.VOLUME, SIGNING)])
def test_domain_member_moves_in(cluster: Lab, run: CommandLine, member: Nas, volume: str, protection: str) -> None:
    old = member
    share = f"domain-{volume}"
    places = ((old.address, "office"), (ADDRESSES[volume], share))

    def smbcacls(address: str, share: str, *arguments: str) -> str:
        return old.run("smbcacls", f"//{address}/{share}", "-s/dev/null", f"--user=alice%{SMB_PASSWORD}", *arguments)

    def domain_entries(address: str, share: str) -> list[str]:
        acls = "".join(smbcacls(address, share, f"{folder}\\file", "--numeric") for folder in DOMAIN_ACLS)
        return re.findall(rf"^\w+:{domain}-.*", acls, re.MULTILINE)

    def rights(address: str, share: str) -> dict[tuple[str, str], str]:
        script = ("python3", "-I", str(SCRIPTS / "smb_operations.py"), address, share)
        return {
            (folder, user): old.run(*script, folder, f"LAB\\{user}", PASSWORDS[user])
            for folder in DOMAIN_ACLS
            for user in (MEMBER, OUTSIDER)
        }

    old.sh("cd ..; rm -r office; mkdir office")
    old.add_sample_files()
    old.sh("rm links/pipe links/inside links/outside")
    domain = old.run("wbinfo", "--name-to-sid", f"LAB\\{MEMBER}").split()[0].rpartition("-")[0]
    for folder, acl in DOMAIN_ACLS.items():
        old.sh(f"mkdir {folder}; echo text >{folder}/file")
        for path, entries in ((folder, acl), (f"{folder}\\file", acl.replace("OI|CI", "0"))):
            smbcacls(*places[0], path, "--set", f"{entries},ACL:{domain}-{DELETED_ACCOUNT}:ALLOWED/0/READ")
    move_in(cluster, run, old, "LAB\\Administrator", share, volume, protection)

    assert old.view_of_samples(*places[1]) == old.view_of_samples(*places[0])
    assert len(domain_entries(*places[0])) > len(DOMAIN_ACLS)
    assert domain_entries(*places[1]) == domain_entries(*places[0])
    before = rights(*places[0])
    assert len(set(before.values())) >= 4
    assert rights(*places[1]) == before
