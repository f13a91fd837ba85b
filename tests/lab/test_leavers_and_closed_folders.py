"""A namesake inherits nothing, and replaced permissions open no closed folder, on both kinds of volume."""

from dataclasses import dataclass

import pytest

from nasclustergui.subsystems.share.recovery.later_accounts import SKIPPED_IDS, skip_rids_step
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.failover_cluster import holder
from tests.lab.services import failover_volume, shares
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER
from tests.lab.share_permissions import install_bindings
from tests.lab.smb_cluster import create_user

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=1, etcd=False, shares=True, snap=True, failover_volume=True, memory_mb=2048)
VOLUMES = {shares.VOLUME: shares.MOUNT_POINT, failover_volume.VOLUME: failover_volume.MOUNT_POINT}
DENIED = "NT_STATUS_ACCESS_DENIED"
PUT = "put /etc/debian_version"


@dataclass(frozen=True)
class Office:
    lab: Lab
    run: CommandLine

    def client(self, user: str, share: str, commands: str) -> str:
        """The failover volume's address leads to a node that serves both kinds."""
        argv = ("smbclient", f"//{failover_volume.ADDRESS}/{share}", f"--user={user}%{SMB_PASSWORD}", "-c", commands)
        result = self.lab.hub(*argv, check=False)
        return result.stdout + result.stderr

    def on_holder(self, script: str) -> str:
        return self.lab.sh(holder(self.lab, failover_volume.VOLUME), script).stdout.strip()

    def rid(self, user: str) -> int:
        return int(self.on_holder(f"net lookup name {user}").split()[0].rpartition("-")[2])


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Office:
    office = Office(cluster, CommandLine(cluster))
    create_user(cluster, "dan")
    create_user(cluster, "erin")
    for volume in VOLUMES:
        office.run(f"share create homes-{volume} {volume} --purpose=homes --user-limit=20MB --yes")
        office.run(f"share create team-{volume} {volume} --recycle-bin --yes")
    office.run(f"share create board {shares.VOLUME} --user dan --yes")
    return office


def test_namesake_starts_with_nothing(office: Office) -> None:
    for volume in VOLUMES:
        assert "NT_STATUS" not in office.client("dan", f"homes-{volume}", f"{PUT} diary")
        assert "NT_STATUS" not in office.client("dan", f"team-{volume}", f"{PUT} draft; del draft")
    uid = office.on_holder("id -u dan")
    rid = office.rid("dan")
    office.run("share user delete dan --yes")
    office.lab.exec(1, *skip_rids_step("node1").command.argv)
    create_user(office.lab, "dan")
    assert office.rid("dan") > rid + SKIPPED_IDS
    for n in office.lab.spec.numbers:
        former, new = office.lab.exec(n, "id", "-u", f"former-{uid}-dan", "dan").stdout.split()
        assert former == uid != new
    assert DENIED in office.client("dan", "board", "ls")
    assert DENIED in office.client(SMB_USER, "board", "ls")
    for volume, mount in VOLUMES.items():
        listing = office.client("dan", f"homes-{volume}", f"{PUT} first; ls")
        assert "NT_STATUS" not in listing
        assert "diary" not in listing
        assert "diary" in office.on_holder(f"ls {mount}/homes-{volume}/former-{uid}-dan")
        listing = office.client("dan", f"team-{volume}", f"{PUT} note; del note; ls .recycle-dan/*")
        assert "note" in listing
        assert "draft" not in listing
        assert DENIED in office.client("dan", f"team-{volume}", f"get .recycle-former-{uid}-dan/draft -")


def test_import_gives_the_files_back_only_to_the_same_person(office: Office) -> None:
    people = office.lab.paths.root / "people.csv"
    people.write_text(f"User,Password\ndan,{SMB_PASSWORD}\nfred,{SMB_PASSWORD}\n")
    for option, keeps_files in (("--same-person", True), ("", False)):
        office.run("share user delete dan --yes")
        office.run(f"share user import {people} {option} --yes")
        for volume in VOLUMES:
            assert ("first" in office.client("dan", f"homes-{volume}", "ls")) is keeps_files
    assert office.on_holder("getent group dan fred | cut -d: -f4") == ""


@pytest.mark.parametrize("volume", VOLUMES)
def test_closed_folder_stays_closed_and_loses_what_is_taken_away(office: Office, volume: str) -> None:
    share = f"team-{volume}"
    office.client(SMB_USER, share, f"mkdir top; mkdir top/hr; {PUT} top/plan; {PUT} top/hr/pay")
    change = f"share permissions set {share}"
    options = f"--recursive --confirm {share} --yes"
    office.run(f"{change} top/hr --allow group@=none --allow other@=none --allow dan=read {options} --no-snapshot")
    assert "Not opened: top/hr" in office.run(f"{change} top --allow erin=modify {options}")
    assert "erin" in office.run(f"share permissions show {share} top/plan")
    assert DENIED in office.client("erin", share, "get top/hr/pay -")
    assert "getting file" in office.client("dan", share, "get top/hr/pay -")
    listing = "gluster snapshot list" if volume == shares.VOLUME else f"ls {VOLUMES[volume]}/.snaps/shares/{share}"
    assert office.on_holder(listing).count("before-permissions") == 1
    office.run(f"{change} top --remove dan {options} --no-snapshot")
    assert DENIED in office.client("dan", share, "get top/hr/pay -")
    office.run(f"{change} top --open-narrower {options} --no-snapshot")
    assert "getting file" in office.client("erin", share, "get top/hr/pay -")


def test_folder_without_inheritance_keeps_its_windows_acl(office: Office) -> None:
    office.run(f"share create windows {failover_volume.VOLUME} --purpose=windows --admin {SMB_USER} --yes")
    install_bindings(office.lab, "windows")
    change = "share permissions set windows"
    options = "--recursive --confirm windows --yes --no-snapshot"
    office.run(f"{change} --allow dan=modify --yes")
    assert "NT_STATUS" not in office.client("dan", "windows", f"mkdir hr; mkdir all; {PUT} hr/pay; {PUT} all/plan")
    office.run(f"{change} hr --no-inherit --yes")
    assert "Not opened: hr" in office.run(f"{change} --allow erin=read {options}")
    assert "getting file" in office.client("erin", "windows", "get all/plan -")
    assert DENIED in office.client("erin", "windows", "get hr/pay -")
    office.run(f"{change} --remove dan {options}")
    entries = office.run.data("share permissions show windows hr/pay")["entries"]
    assert not [entry for entry in entries if str(entry["name"]).endswith("dan")]
