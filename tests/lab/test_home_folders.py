"""The limit per user, hidden shares and what users see, on both kinds of volume. smbclient is the judge."""

import json
import re
import time
from dataclasses import dataclass

import pytest

from tests.lab.backup_commands import distant_schedules, password_option, run_json
from tests.lab.backup_runner import install_restic, start_rest_server
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import holder, move_volume
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services import failover_volume, shares
from tests.lab.services.failover_volume import ADDRESS
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER
from tests.lab.smb_cluster import create_user, run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares": True, "failover_volume": True, "memory_mb": 2048}
MIB = 2**20
LIMIT = 20 * MIB
NEWCOMER = "newcomer"
DOMAIN_FOLDER = "OFFICE\\dora smith"
_ACL_ENTRIES = ("01000600ffffffff", "02000400e1100000", "04000000ffffffff", "10000400ffffffff", "20000000ffffffff")
SET_ACL = f"setfattr -n system.posix_acl_access -v 0x02000000{''.join(_ACL_ENTRIES)}"  # The nodes lack setfacl.
DESCRIBE = """find . -printf '%p %y %n %U %G %m %T@\\n' | sort; find . -type f | sort | xargs -d '\\n' sha256sum
    find . | sort | xargs -d '\\n' getfattr -d -m '^(user|system|security)'"""


@dataclass(frozen=True)
class Homes:
    """A share with home folders. The failover volume's address leads to a node that serves both kinds."""

    lab: Lab
    name: str
    volume: str
    path: str

    def client(self, user: str, commands: str, share: str = "") -> str:
        login = f"--user={user}%{SMB_PASSWORD}"
        result = self.lab.hub("smbclient", f"//{ADDRESS}/{share or self.name}", login, "-c", commands, check=False)
        return result.stdout + result.stderr

    def drive_size(self, user: str) -> int:
        listing = self.client(user, "ls")
        match = re.search(r"(\d+) blocks of size (\d+)", listing)
        assert match, listing
        return int(match[1]) * int(match[2])

    def on_node(self, script: str) -> str:
        return self.lab.sh(holder(self.lab, failover_volume.VOLUME), f"set -e; cd {self.path}; {script}").stdout

    def folders(self) -> dict[str, dict]:
        shown = json.loads(run_app(self.lab, "share", "show", self.name, "--json"))
        return {home["user"]: home for home in shown["home_folders"]}


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Lab:
    create_user(cluster, NEWCOMER)
    (cluster.paths.root / "chunk").write_bytes(bytes(range(256)) * (MIB // 256))
    return cluster


@pytest.fixture(scope="module")
def on_gluster(office: Lab) -> Homes:
    return limited_homes(Homes(office, "homes-g", shares.VOLUME, f"/srv/gluster/{shares.VOLUME}/homes-g"))


@pytest.fixture(scope="module")
def on_failover(office: Lab) -> Homes:
    return limited_homes(Homes(office, "homes-f", failover_volume.VOLUME, f"{failover_volume.MOUNT_POINT}/homes-f"))


@pytest.fixture(params=["on_gluster", "on_failover"])
def homes(request: pytest.FixtureRequest) -> Homes:
    return request.getfixturevalue(request.param)


def limited_homes(homes: Homes) -> Homes:
    """Set the limit while folders exist, and one of them is in use."""
    lab = homes.lab
    run_app(lab, "share", "create", homes.name, homes.volume, "--purpose=homes", "--recycle-bin", "--yes")
    homes.client(SMB_USER, "mkdir old; put /etc/passwd old/letter; put /etc/group old/letter:notes")
    homes.on_node(f"mkdir -m 700 '{DOMAIN_FOLDER}'; cd {SMB_USER}/old; ln letter link; {SET_ACL} letter")
    before = homes.on_node(f"cd {SMB_USER}; {DESCRIBE}")
    watch = f"smbclient //{ADDRESS}/{homes.name} --user={SMB_USER}%{SMB_PASSWORD} -c 'notify old'"
    lab.hub("sh", "-c", f"timeout 60 {watch} >/dev/null 2>&1 </dev/null &")
    run_app(lab, "share", "set", homes.name, "--user-limit=20MB", "--hidden", "--yes")
    assert homes.on_node(f"cd {SMB_USER}; {DESCRIBE}") == before
    return homes


def status(lab: Lab) -> str:
    return lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), "status", check=False, timeout=300).stdout


def listed_shares(lab: Lab, user: str) -> set[str]:
    listing = lab.hub("smbclient", "--grepable", f"--list={ADDRESS}", f"--user={user}%{SMB_PASSWORD}").stdout
    return set(re.findall(r"^Disk\|(.*?)\|", listing, re.MULTILINE))


def test_full_home_folder_stops_nobody_else(homes: Homes) -> None:
    chunk = homes.lab.paths.root / "chunk"
    assert homes.drive_size(SMB_USER) == LIMIT
    for number in range(30):
        homes.client(SMB_USER, f"put {chunk} {number}")
    assert "NT_STATUS_DISK_FULL" in homes.client(SMB_USER, f"put {chunk} more")
    assert LIMIT - 2 * MIB < int(homes.on_node(f"du -sb {SMB_USER}").split()[0]) < 1.4 * LIMIT

    assert "NT_STATUS" not in homes.client(NEWCOMER, f"put {chunk} first")
    assert homes.drive_size(NEWCOMER) == LIMIT
    assert homes.on_node(f"stat -c '%U %a' {NEWCOMER}") == f"{NEWCOMER} 700\n"
    folders = homes.folders()
    assert {user: home["is_enforced"] for user, home in folders.items()} == dict.fromkeys(
        (SMB_USER, NEWCOMER, DOMAIN_FOLDER), True
    )
    problems = status(homes.lab)
    assert f"The home folder of {SMB_USER} in share {homes.name} is full" in problems
    assert "reached its quota" not in problems
    assert f"Share {homes.name} is full" not in problems

    homes.client(SMB_USER, "del 1")
    assert homes.on_node(f"stat -c %s {SMB_USER}/.recycle-{SMB_USER}/1") == f"{MIB}\n"
    homes.client(SMB_USER, f"del .recycle-{SMB_USER}/1; del 1?; del .recycle-{SMB_USER}/1?")
    assert wait_until(lambda: "NT_STATUS" not in homes.client(SMB_USER, f"put {chunk} again"), 30, pause=1)


def test_users_see_only_what_they_can_open(homes: Homes) -> None:
    lab = homes.lab
    team = homes.name.replace("homes", "team")
    run_app(lab, "share", "create", team, homes.volume, f"--user={SMB_USER}", "--yes")
    assert team in listed_shares(lab, SMB_USER)
    assert team not in listed_shares(lab, NEWCOMER)
    assert homes.name not in listed_shares(lab, SMB_USER)
    assert "letter" in homes.client(SMB_USER, "ls old/*")

    homes.on_node(f"cd ../{team}; mkdir -m 700 secret; mkdir many; cd many; seq 300 | xargs touch")

    def listing_seconds() -> float:
        started = time.monotonic()
        homes.client(SMB_USER, "ls many/*; " * 3, team)
        return time.monotonic() - started

    assert "secret" in homes.client(SMB_USER, "ls", team)
    plain = min(listing_seconds() for _attempt in range(3))
    run_app(lab, "share", "set", team, "--hide-unreadable", "--yes")
    listing = homes.client(SMB_USER, "ls", team)
    assert "many" in listing
    assert "secret" not in listing
    print(f"{homes.volume}: {plain:.2f} s, and {min(listing_seconds() for _attempt in range(3)):.2f} s with the filter")


def test_handed_over_home_folder_follows_the_limit_of_its_new_owner(office: Lab) -> None:
    homes = Homes(office, "handover", shares.VOLUME, f"/srv/gluster/{shares.VOLUME}/handover")
    run_app(office, "share", "create", homes.name, homes.volume, "--purpose=homes", "--user-limit=20MB", "--yes")
    create_user(office, "leaver")
    for user in ("leaver", NEWCOMER):
        assert "NT_STATUS" not in homes.client(user, "put /etc/passwd letter")
    run_app(office, "share", "user", "delete", "leaver", f"--give-files-to={NEWCOMER}", "--yes", "--confirm=leaver")
    run_app(office, "share", "set", homes.name, "--user-limit=60MB", "--yes")
    quotas = office.exec(1, "gluster", "volume", "quota", homes.volume, "list").stdout
    assert f"/handover/{NEWCOMER} " in quotas
    assert "leaver" not in quotas
    assert "letter" in homes.client(NEWCOMER, "ls leaver/*")


def test_limit_that_failed_at_the_first_connection_is_shown_and_set_later(on_gluster: Homes) -> None:
    lab = on_gluster.lab
    on_gluster.on_node(f"rm -rf {NEWCOMER}")
    on_gluster.on_node("ln -s /bin/false /usr/local/sbin/gluster")
    for n in lab.spec.numbers:
        lab.exec(n, "systemctl", "stop", "nascluster-homes.timer", "nascluster-homes.service")
    try:
        assert "NT_STATUS" not in on_gluster.client(NEWCOMER, "put /etc/passwd first")
    finally:
        on_gluster.on_node("rm /usr/local/sbin/gluster")
    assert f"is not enforced for {NEWCOMER}" in status(lab)
    for n in lab.spec.numbers:
        lab.exec(n, "systemctl", "start", "nascluster-homes.timer", "nascluster-homes.service")
    assert on_gluster.drive_size(NEWCOMER) == LIMIT


def test_snapshots_and_backups_have_the_home_folders(on_failover: Homes) -> None:
    lab = on_failover.lab
    name = on_failover.name
    install_restic(lab)
    start_rest_server(lab, 3, 8000, "--no-auth")
    target = f"--target=rest:http://node3:8000/nightly {password_option(lab)}"
    run_json(lab, f"backup create nightly --share={name} {target} {distant_schedules()} --yes")
    run_json(lab, "backup run nightly --yes")
    run_json(lab, f"share snapshot create {name} --yes")
    before = on_failover.on_node(f"cd {SMB_USER}/old; {DESCRIBE}")
    points = run_json(lab, f"restore points --share={name}")["points"]
    assert [point["kind"] for point in points] == ["snapshot", "backup"]
    for point, removed in zip(points, (f"{SMB_USER}/old", SMB_USER), strict=True):
        on_failover.on_node(f"rm -rf {removed}")
        run_json(lab, f"restore files --share={name} --from={point['name']} {removed} --yes")
        assert on_failover.on_node(f"cd {SMB_USER}/old; {DESCRIBE}") == before
    on_failover.on_node("systemctl start nascluster-homes.service")
    assert on_failover.drive_size(SMB_USER) == LIMIT

    run_app(lab, "share", "snapshot", "delete", name, points[0]["name"], "--yes", f"--confirm={name}")
    assert on_failover.on_node(f"ls -A ../.snaps/shares/{name}") == ""


def test_timer_spares_a_folder_in_use_and_undoes_an_interrupted_conversion(on_failover: Homes) -> None:
    maintain = "systemctl start nascluster-homes.service; stat -c %i late"
    in_use = on_failover.on_node(f"mkdir -m 700 late; echo old > late/file; exec 3< late/file; {maintain}")
    assert in_use != "256\n"
    interrupt = """systemctl stop nascluster-homes.timer nascluster-homes.service
        echo newer > late/file; mv late .nascluster-home-late
        btrfs -q subvolume create late; echo old > late/file; setfattr -n trusted.nascluster.unverified late"""
    restart = "systemctl start nascluster-homes.timer"
    assert on_failover.on_node(f"{interrupt}; {restart}; {maintain}; cat late/file") == "256\nnewer\n"
    assert on_failover.on_node("find . -name '.nascluster-home-*'") == ""


def test_limits_hold_on_the_next_holder(on_failover: Homes) -> None:
    lab = on_failover.lab
    move_volume(lab, holder(lab, failover_volume.VOLUME) % 3 + 1)
    create_user(lab, "leaver")
    assert "NT_STATUS" not in on_failover.client("leaver", "put /etc/passwd notes")
    assert on_failover.drive_size("leaver") == LIMIT
    assert on_failover.drive_size(SMB_USER) == LIMIT

    run_app(lab, "share", "user", "delete", "leaver", f"--give-files-to={NEWCOMER}", "--yes", "--confirm=leaver")
    assert on_failover.on_node(f"find leaver {NEWCOMER}/* -inum 256 2>/dev/null || true") == ""
    on_failover.client(NEWCOMER, "del leaver/notes")
    assert "notes" in on_failover.on_node(f"ls {NEWCOMER}/.recycle-{NEWCOMER}")


def test_removing_the_limit_reaches_existing_folders(on_failover: Homes) -> None:
    before = on_failover.on_node(f"cd {SMB_USER}; {DESCRIBE}")
    run_app(on_failover.lab, "share", "set", on_failover.name, "--user-limit=0", "--size-limit=100MB", "--yes")
    assert on_failover.on_node("find . -mindepth 1 -inum 256") == ""
    assert on_failover.on_node(f"cd {SMB_USER}; {DESCRIBE}") == before
    assert on_failover.drive_size(SMB_USER) == 100 * MIB


def test_limit_can_be_changed_and_moves_with_the_share(on_gluster: Homes) -> None:
    lab = on_gluster.lab
    run_app(lab, "share", "set", on_gluster.name, "--user-limit=30MB", "--yes")
    assert on_gluster.drive_size(SMB_USER) == 30 * MIB
    run_app(lab, "share", "move", on_gluster.name, failover_volume.VOLUME, "--yes")
    assert on_gluster.drive_size(SMB_USER) == 30 * MIB
    assert "letter" in on_gluster.client(SMB_USER, "ls old/*")

    run_app(lab, "share", "snapshot", "create", on_gluster.name, "--yes")
    run_app(lab, "share", "move", on_gluster.name, shares.VOLUME, "--yes")
    assert on_gluster.drive_size(SMB_USER) == 30 * MIB
    run_app(lab, "share", "move-delete-copy", on_gluster.name, "--yes", f"--confirm={on_gluster.name}")
    remains = f"cd {failover_volume.MOUNT_POINT}; find . -path '*/{on_gluster.name}/*'"
    assert on_gluster.on_node(remains) == ""

    run_app(lab, "share", "set", on_gluster.name, "--user-limit=0", "--yes")
    assert on_gluster.drive_size(SMB_USER) > 100 * MIB


def test_new_share_has_its_limit_and_many_folders_get_it(office: Lab) -> None:
    for volume in (shares.VOLUME, failover_volume.VOLUME):
        root = failover_volume.MOUNT_POINT if volume == failover_volume.VOLUME else f"/srv/gluster/{volume}"
        homes = Homes(office, f"many-{volume}", volume, f"{root}/many-{volume}")
        run_app(office, "share", "create", homes.name, volume, "--purpose=homes", "--user-limit=1.3GB", "--yes")
        assert homes.drive_size(SMB_USER) == pytest.approx(1.3 * 2**30, abs=MIB / 8)
        homes.on_node("seq -f user%g 50 | xargs mkdir -m 700")
        started = time.monotonic()
        for n in office.spec.numbers:
            office.exec(n, "systemctl", "start", "nascluster-homes.service", timeout=300)
        print(f"{volume}: 50 folders got their limit in {time.monotonic() - started:.0f} s")
        assert [home["is_enforced"] for home in homes.folders().values()] == [True] * 51
    started = time.monotonic()
    homes.on_node(
        f"python3 /usr/local/lib/nascluster-subvolumes/nascluster-subvolumes snapshot {volume} {homes.name} x"
    )
    print(f"Their snapshot took {time.monotonic() - started:.1f} s")
    assert len(homes.on_node(f"find ../.snaps/shares/{homes.name} -mindepth 2 -inum 256").split()) == 51
