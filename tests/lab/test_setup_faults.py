"""The setup names the cause of a fault, and resumes after being killed. The tests run in order on one lab."""

import json
import re
import subprocess
import time
from pathlib import Path
from tempfile import TemporaryFile

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.local.audit import AuditKind
from tests.lab.cluster import Lab
from tests.lab.inside import hub_command
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.program import PROGRAM
from tests.lab.test_packages import changed, held_lock

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "bare": True, "blank_disks": 1}
POLL_SECONDS = 0.02


@pytest.fixture(scope="module")
def workstation(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Workstation:
    workstation = Workstation(cluster, tmp_path_factory.mktemp("workstation"))
    workstation.describe(MANAGERS, services={"volume": "data"})
    return workstation


def refusal(workstation: Workstation, status: Exit) -> str:
    result = workstation.setup("--yes", status=status)
    assert result["changed"] is False
    return result["error"]


def test_node_that_is_off(cluster: Lab, workstation: Workstation) -> None:
    cluster.poweroff(3)
    try:
        assert re.search("nas3.*(route|respon|reach)", refusal(workstation, Exit.UNREACHABLE))
    finally:
        cluster.poweron(3)


def test_wrong_clock(cluster: Lab, workstation: Workstation) -> None:
    cluster.fake_clock(2, -7200)
    try:
        assert re.search("nas2.*clock", refusal(workstation, Exit.INVALID))
    finally:
        cluster.fake_clock(2, 0)


def test_full_disk(cluster: Lab, workstation: Workstation) -> None:
    cluster.sh(2, "fallocate -l $(df -B1 --output=avail /var | tail -n 1) /var/filler", timeout=600)
    try:
        assert re.search("nas2.*free", refusal(workstation, Exit.INVALID))
    finally:
        cluster.sh(2, "rm /var/filler")


def test_unattended_check_needs_the_fingerprints(cluster: Lab, tmp_path: Path) -> None:
    stranger = Workstation(cluster, tmp_path)
    stranger.describe(MANAGERS, ssh={"user": "admin", "config": ""})
    password = tmp_path / "password"
    password.write_text(cluster.credentials["ssh"]["admin"])
    check = ("--check", "--password-file", str(password))
    refused = stranger.setup(*check, status=Exit.UNREACHABLE)
    assert refused["code"] == "host-key-unknown"
    trust = {f"--trust={fingerprint}" for fingerprint in re.findall(r"SHA256:[\w+/]+", str(refused["findings"]))}
    assert stranger.setup(*check, *trust, status=Exit.OK)["reason"] == "The machines are ready."
    assert cluster.sh(1, "test -e /var/lib/nascluster", check=False).returncode == 1


def run_until_killed(workstation: Workstation, killed_at: set[str], *words: str) -> str:
    """Run a plan, and kill it when a new kind of step begins. Return that step's command, or "" if it finished."""
    audit = workstation.folder / "data/nasclustergui/audit.jsonl"
    known = audit.read_bytes().count(b"\n") if audit.exists() else 0
    command = workstation.command(*PROGRAM, *words, "--yes", "--wait-lock", "120")
    with TemporaryFile("w+") as output:
        argv = hub_command(workstation.lab.paths, command)
        with subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=output, stderr=output) as process:
            while process.poll() is None:
                time.sleep(POLL_SECONDS)
                lines = audit.read_bytes().split(b"\n")[known:-1] if audit.exists() else []
                known += len(lines)
                for entry in map(json.loads, lines):
                    kind = re.sub(r"[\da-f]*\d[\da-f]*", "", entry.get("command", ""))  # the same on all nodes
                    if entry["kind"] == AuditKind.STEP_BEGIN and kind not in killed_at:
                        process.kill()
                        killed_at.add(kind)
                        return entry["command"]
        output.seek(0)
        assert process.returncode == Exit.OK, output.read()
    return ""


def test_killed_at_each_step(cluster: Lab, workstation: Workstation) -> None:
    killed_at: set[str] = set()
    while run_until_killed(workstation, killed_at, "setup", str(workstation.file)):
        pass
    for step in (
        "profile merge",
        "apt-get",
        "mkfs",
        "etcd",
        "heartbeat",
        "peer probe",
        "volume create",
        "volume start",
    ):
        assert any(step in command for command in killed_at), step
    workstation.wait_until_healthy()
    assert workstation.setup("--yes")["changed"] is False
    assert "1 x 3 = 3" in cluster.sh(1, "gluster volume info data").stdout
    for n in cluster.spec.numbers:
        counts = cluster.sh(n, "grep -c /bricks /etc/fstab; grep -c nascluster /etc/hosts; gluster pool list | wc -l")
        assert counts.stdout.split() == ["1", "3", "4"]


def test_missing_package(cluster: Lab, workstation: Workstation) -> None:
    workstation.describe(MANAGERS, services={"volume": "data", "virtual_ip": "10.77.0.200/24"})
    cluster.exec(2, "tee", "/etc/apt/preferences", text="Package: keepalived\nPin: version *\nPin-Priority: -1\n")
    try:
        error = refusal(workstation, Exit.FAILED)
    finally:
        cluster.sh(2, "rm /etc/apt/preferences")
    assert "nas2" in error
    assert "keepalived" in error


def test_held_package_lock(cluster: Lab, workstation: Workstation) -> None:
    workstation.describe(MANAGERS, services={"volume": "data", "logs": True})
    config = "/etc/apt/apt.conf.d/timeout"
    with (
        changed(cluster, f"echo 'DPkg::Lock::Timeout \"1\";' > {config}", f"rm {config}"),
        held_lock(cluster, "/var/lib/dpkg/lock-frontend"),
    ):
        error = workstation.setup("--yes", "--wait-lock", "120", status=Exit.FAILED)["error"]
    assert re.search(r"nas1.*locked by process \d+", error)
