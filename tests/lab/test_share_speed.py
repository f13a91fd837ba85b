"""The share benchmark and the workload profiles, and that no setting keeps a change from the other nodes."""

import json
import signal
import subprocess
from contextlib import closing

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.plan_json import from_json
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.share.benchmark import commands
from nasclustergui.subsystems.share.model.benchmark import ShareWorkload
from nasclustergui.subsystems.share.reserved import PROBE_DIRECTORY
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.inside import hub_command
from tests.lab.netns import on_hub
from tests.lab.nfs_client import NfsClient, after_grace
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.shares import MOUNT_POINT, SHARE, VOLUME
from tests.lab.smb_cluster import run_app, set_up_team_folder
from tests.lab.smb_model import failed_coherence_scenarios

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares_installed": True}
SMALL = ("--size=4", "--files=10", "--entries=600")  # A listing of this size needs more than one response.
TEST_DIRECTORY = f"{MOUNT_POINT}/{PROBE_DIRECTORY}/benchmark"


@pytest.fixture(scope="module")
def lab(cluster: Lab) -> Lab:
    set_up_team_folder(cluster)
    run_app(cluster, "share", "nfs", "setup", "--yes")
    export = (f"--volume={VOLUME}", "--directory=work", "--rw=10.77.0.0/24", "--versions=3,4", "--squash=none")
    run_app(cluster, "share", "nfs", "create", "work", *export, "--accept-lost-updates", "--yes")
    run_app(cluster, "probe", "setup", "--yes")
    return cluster


def run_json(lab: Lab, *words: str) -> dict:
    argv = (*PROGRAM, "--cluster", str(lab.profile_path), *words, "--json")
    return json.loads(lab.hub(*argv, timeout=1200).stdout)


def leftovers(lab: Lab) -> str:
    script = f"ls -d {TEST_DIRECTORY} {commands.FOLDER}; net conf listshares | grep benchmark"
    return lab.sh(1, script, check=False).stdout


def settings(lab: Lab) -> set[str]:
    return set(lab.sh(1, f"gluster volume info {VOLUME}; net conf showshare {SHARE}").stdout.splitlines())


def assert_other_node_sees_nfs_changes(lab: Lab) -> None:
    with (
        on_hub(lab.name),
        closing(NfsClient(lab.address(1), "/work", version=3)) as writer,
        closing(NfsClient(lab.address(2), "/work", version=3)) as reader,
    ):

        def is_seen(path: str, expected: bytes | None) -> bool:
            try:
                return after_grace(lambda: reader.read(path)) == expected
            except OSError:
                return expected is None

        def eventually_seen(path: str, expected: bytes | None) -> bool:
            return wait_until(lambda: is_seen(path, expected), 30, pause=0.2)

        assert is_seen("/a", None)
        writer.write("/a", b"one")
        assert is_seen("/a", b"one")
        assert is_seen("/A", None)
        writer.write("/a", b"two")
        assert eventually_seen("/a", b"two")
        writer.write("/b", b"three")
        writer.rename("/b", "/a")
        assert eventually_seen("/a", b"three")
        writer.delete("/a")
        assert eventually_seen("/a", None)


def test_client_of_another_node_sees_every_change(lab: Lab) -> None:
    assert failed_coherence_scenarios(lab) == {}
    assert_other_node_sees_nfs_changes(lab)


def test_benchmark_measures_both_protocols_and_leaves_nothing(lab: Lab) -> None:
    rates = run_json(lab, "share", "benchmark", SHARE, *SMALL, "--node=node1", "--yes")["result"]["rates"]
    assert set(rates["smb"]) == set(rates["nfs"]) == set(ShareWorkload)
    assert leftovers(lab) == ""


def test_benchmark_that_does_not_fit_is_refused(lab: Lab) -> None:
    output = run_app(lab, "share", "benchmark", SHARE, "--size=16384", "--yes", status=Exit.INVALID)
    assert "a tenth must remain free" in output
    assert leftovers(lab) == ""


@pytest.mark.parametrize("stop_signal", [signal.SIGKILL, signal.SIGINT])
def test_interrupted_benchmark_removes_its_files(lab: Lab, stop_signal: signal.Signals) -> None:
    words = ("share", "benchmark", SHARE, "--node=node1", "--size=4", "--files=500", "--entries=10", "--yes")
    with subprocess.Popen(hub_command(lab.paths, [*PROGRAM, "--cluster", str(lab.profile_path), *words])) as program:
        assert wait_until(lambda: TEST_DIRECTORY in leftovers(lab), 300, pause=0.5)
        program.send_signal(stop_signal)
    assert wait_until(lambda: TEST_DIRECTORY not in leftovers(lab), 300, pause=1)
    if stop_signal is signal.SIGINT:  # It also clears the program and the hidden share that the killed run left.
        assert leftovers(lab) == ""


@pytest.mark.parametrize("workload", ["office", "media"])
def test_tuning_is_measured_and_can_be_undone(lab: Lab, app: App, workload: str) -> None:
    before = settings(lab)
    result = run_json(lab, "share", "tune", SHARE, workload, *SMALL, "--yes")["result"]
    assert set(result) == {"before", "after"}
    assert settings(lab) != before
    entries = map(json.loads, audit_file().read_text("utf-8").splitlines())
    *_earlier, undo = (entry["back"] for entry in entries if entry.get("back"))
    app.workspace.propose(from_json(undo))
    app.finish(app.agree(app.plan()), 300)
    assert settings(lab) == before


@pytest.mark.parametrize("workload", ["office", "media", "vm"])
def test_no_profile_hides_a_change(lab: Lab, workload: str) -> None:
    before = settings(lab)
    run_app(lab, "share", "tune", SHARE, workload, "--no-benchmark", "--yes")
    assert failed_coherence_scenarios(lab) == {}
    assert_other_node_sees_nfs_changes(lab)
    run_app(lab, "share", "tune", SHARE, "general", "--no-benchmark", "--yes")
    assert settings(lab) == before
