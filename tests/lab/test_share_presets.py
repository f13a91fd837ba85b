"""The presets of shares, macOS support, encryption, signing, size limits and auditing, with real clients."""

import json
import sys
from pathlib import Path

import pytest

from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.procs import wait_until
from tests.lab.services.shares import MOUNT_POINT, SMB_USER
from tests.lab.test_shares import ALICE, DENIED, PUT, smb, works

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "disks": 1, "disk_mb": 300, "etcd": False, "shares": True}
BOB = "bob%lab-bob"
MIB = 2**20


@pytest.fixture
def run(cluster: Lab) -> CommandLine:
    for n in (1, 2):
        cluster.sh(n, "id bob || useradd --uid 2002 bob")
    cluster.exec(1, "smbpasswd", "-s", "-a", "bob", text="lab-bob\n" * 2)
    return CommandLine(cluster)


def on_the_wire(lab: Lab, share: str, node: int = 2) -> set[str]:
    password_hash = lab.exec(1, "pdbedit", "-w", SMB_USER).stdout.split(":")[3]
    script = str(Path(__file__).parent / "scripts" / "smb_wire.py")
    result = lab.hub(sys.executable, "-B", script, lab.address(node), share, SMB_USER, password_hash, timeout=180)
    return set(json.loads(result.stdout))


def test_macos_streams_recycle_bin_and_audit_work_together(cluster: Lab, run: CommandLine) -> None:
    run("share create design$ files --macos --audit --recycle-bin --yes")
    assert on_the_wire(cluster, "team") == {"unsigned"}
    assert on_the_wire(cluster, "design$") == {"aapl", "readdir_attr", "unsigned"}
    assert works(smb(cluster, "design$", f"{PUT} logo; put /etc/shells logo:tags; put /etc/shells logo:AFP_Resource"))
    for stream in ("tags", "AFP_Resource"):
        assert "/bin/sh" in smb(cluster, "design$", f"get logo:{stream} -", node=1, login=BOB)
    assert works(smb(cluster, "design$", "rename logo old; del old; ls .recycle-bob/old", login=BOB))
    changes = json.loads(run("share changes design$ --json"))["changes"]
    logged = [(change["user"], change["kind"], change["path"]) for change in changes]
    assert logged == [("bob", "deleted", "old"), ("bob", "renamed", "logo")]


def test_windows_permissions_hold_on_every_node(cluster: Lab, run: CommandLine) -> None:
    run("share create office files --purpose windows --admin alice --user bob --macos --yes")

    def smbcacls(node: int, *words: str) -> str:
        return cluster.hub("smbcacls", "-s/dev/null", f"//{cluster.address(node)}/office", "-U", ALICE, *words).stdout

    assert DENIED in smb(cluster, "office", login=BOB)
    smbcacls(1, "/", "--add", "ACL:bob:ALLOWED/0/READ")
    assert works(smb(cluster, "office", "mkdir open; mkdir closed; ls", node=1))
    smbcacls(1, "open", "--add", "ACL:bob:ALLOWED/OI|CI/CHANGE")
    assert wait_until(lambda: "bob:ALLOWED/OI|CI/CHANGE" in smbcacls(2, "open"), 60, pause=1)
    assert works(smb(cluster, "office", f"{PUT} open/from1; {PUT} secret"))
    for n in (1, 2):
        assert DENIED in smb(cluster, "office", "get secret -", login=BOB, node=n)
        assert works(smb(cluster, "office", f"{PUT} open/from{n}", login=BOB, node=n))
        assert DENIED in smb(cluster, "office", f"{PUT} top", login=BOB, node=n)
        assert DENIED in smb(cluster, "office", "ls closed/*", login=BOB, node=n), smbcacls(n, "closed")


def test_home_directories_are_private(cluster: Lab, run: CommandLine) -> None:
    run("share create home files --purpose homes --yes")
    assert works(smb(cluster, "home", f"{PUT} diary"))
    assert "diary" in smb(cluster, "home", node=1, login=ALICE.replace("alice", "ALICE", 1))
    listing = smb(cluster, "home", login=BOB)
    assert works(listing)
    assert "diary" not in listing
    assert cluster.sh(1, f"stat -c %U:%a {MOUNT_POINT}/home/*").stdout.split() == ["alice:700", "bob:700"]


def test_archive_is_read_only_and_encrypted(cluster: Lab, run: CommandLine) -> None:
    run("share create archive files --purpose archive --require-encryption --yes")
    assert works(smb(cluster, "archive"))
    assert DENIED in smb(cluster, "archive", f"{PUT} new")
    old_client = ("smbclient", "-s/dev/null", "-mSMB2_10", f"//{cluster.address(2)}/archive", "-U", ALICE, "-cls")
    assert DENIED in cluster.hub(*old_client, check=False).stdout


def test_time_machine_sees_its_limit(cluster: Lab, run: CommandLine) -> None:
    run("share create macs files --purpose time-machine --size-limit 50MB --yes")
    assert run.data("share show macs")["used_bytes"] == 0
    assert "full_sync" in on_the_wire(cluster, "macs")
    assert "51200 blocks of size 1024" in smb(cluster, "macs", f"{PUT} band; ls")


def test_size_limit_warns_and_then_refuses_writes(cluster: Lab, run: CommandLine, tmp_path: Path) -> None:
    run("share set team --size-limit 10MB --yes")
    file = tmp_path / "large"
    file.write_bytes(b"x" * 9 * MIB)
    assert works(smb(cluster, "team", f"put {file} large"))
    assert wait_until(lambda: "team has used 85 %" in run("share list"), 120, pause=3)
    attempts = iter(range(1000))
    assert wait_until(lambda: "DISK_FULL" in smb(cluster, "team", f"put {file} {next(attempts)}"), 120, pause=10)
    cluster.sh(1, "gluster volume quota files limit-usage /team 200MB")
    assert wait_until(lambda: "do not see the size limit of share team" in run("share list"), 120, pause=3)
    run("share set team --size-limit 0 --yes")
    assert works(smb(cluster, "team", f"put {file} again"))


def test_probes_pass_with_required_signing_and_encryption(cluster: Lab, run: CommandLine) -> None:
    run("share server set --require-signing --yes")
    assert run.data("share server show")["require_signing"]
    assert wait_until(lambda: not any("unsigned" in on_the_wire(cluster, "team", n) for n in (1, 2)), 30, pause=1)
    run("share set team --require-encryption --yes")
    run("probe setup --yes")
    endpoints = {endpoint["name"]: endpoint for endpoint in run.data("probe")["endpoints"]}
    assert {endpoint["result"] for endpoint in endpoints.values()} <= {"ok", "slow"}
    assert endpoints["team"]["level"] == "round-trip"
    run("share server set --no-require-signing --yes")
