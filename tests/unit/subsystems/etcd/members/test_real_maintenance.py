"""Tests of NOSPACE recovery, compaction, defragmentation and snapshots against a real etcd."""

import contextlib
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import Cancelled, InvalidInput, NasError, PlanOutdated, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.execution.verification import wait_for_postconditions
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.snapshot import verify_snapshot, write_snapshot
from nasclustergui.subsystems.etcd.commands import on_node
from nasclustergui.subsystems.etcd.manager import EtcdManager
from nasclustergui.subsystems.etcd.members.plans import plan_compact, plan_defragment, plan_disarm_alarms, plan_snapshot
from nasclustergui.subsystems.etcd.members.recovery import plan_free_space
from nasclustergui.subsystems.etcd.model import EtcdState, is_worth_defragmenting
from tests.support.etcd_cluster import NO_NODES, EtcdCluster, Pki, require_etcd, wait_for
from tests.support.platforms import needs_linux

QUOTA = 4 << 20


class EtcdHarness:
    """A single-member cluster with a small quota."""

    def __init__(self, cluster: EtcdCluster) -> None:
        self.cluster = cluster
        pki = cluster.pki
        profile = EtcdProfile(cluster.endpoints, pki.path("ca.crt"), pki.path("server.crt"), pki.path("server.key"))
        self.client = EtcdClient(profile)
        self.manager = EtcdManager(self.client, {}, NO_NODES)

    def state(self) -> EtcdState:
        return self.manager.read()

    def run_plan(self, plan: Plan, job: Job | None = None) -> str:
        """Run a plan's steps as the executor would."""
        job = job or Job("test")
        out = ""
        for step in plan.steps:
            self.manager.check_precondition(step, job)
            out += self.manager.run(step.node, step.command, job).stdout
            if step.background_task:
                self.manager.wait_for_task(step, job)
            wait_for_postconditions(step.postconditions, step, {"etcd": self.manager}, job)
        return out

    def fill(self) -> None:
        """Write until the database is full."""

        def write() -> None:
            for _n in range(100):
                self.client.put("/big", os.urandom(200_000))

        with pytest.raises(StoreError, match="full"):
            write()


@pytest.fixture(scope="module")
def etcd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[EtcdHarness]:
    require_etcd()
    folder = tmp_path_factory.mktemp("upkeep")
    cluster = EtcdCluster(folder / "etcd", Pki(folder / "pki"), size=1, extra=(f"--quota-backend-bytes={QUOTA}",))
    cluster.start_all()
    made = EtcdHarness(cluster)
    try:
        wait_for(lambda: made.client.status(cluster.endpoint(0)).leader_id)
        yield made
    finally:
        made.client.close()
        cluster.stop()


def test_member_reports_revision_and_latency(etcd: EtcdHarness) -> None:
    revision = etcd.client.put("/a", "1")
    member = etcd.state().members[0]
    assert member.revision == revision
    assert member.response_seconds is not None
    assert 0 < member.response_seconds < 10


def test_full_database_accepts_writes_after_recovery(etcd: EtcdHarness) -> None:
    etcd.fill()
    state = etcd.state()
    assert [alarm.kind for alarm in state.alarms] == ["NOSPACE"]
    with pytest.raises(NasError, match="raised again"):
        etcd.run_plan(_disarmed_only(etcd, state))
    out = etcd.run_plan(plan_free_space(etcd.state(), "lab", QUOTA, keep=2))
    assert "compacted revision" in out
    assert "MiB → " in out
    assert "alarm:NOSPACE" in out
    after = etcd.state()
    assert after.alarms == ()
    assert (after.members[0].db_size or 0) < (state.members[0].db_size or 0)
    assert etcd.client.get("/cluster/selftest") is None
    etcd.client.put("/a", "2")


def _disarmed_only(etcd: EtcdHarness, state: EtcdState) -> Plan:
    """Disarm without freeing space. Whether etcd accepts the next write or not, it raises the alarm again."""
    etcd.run_plan(plan_disarm_alarms(state, "lab"))
    with contextlib.suppress(StoreError):
        etcd.client.put("/big", os.urandom(200_000))
    assert etcd.client.alarms()
    plan = plan_free_space(state, "lab")
    follow = [step for step in plan.steps if step.background_task == "members.no_alarm"]
    etcd.manager.wait_for_task(follow[0], Job("test"))
    return plan


def test_compaction_keeps_the_requested_revisions(etcd: EtcdHarness) -> None:
    for n in range(30):
        etcd.client.put("/history", str(n))
    state = etcd.state()
    newest = state.members[0].revision or 0
    out = etcd.run_plan(plan_compact(state, "lab", keep=5))
    assert f"compacted revision {newest - 5}" in out
    assert "was already compacted" in etcd.run_plan(plan_compact(state, "lab", keep=6))
    with pytest.raises(InvalidInput, match="There are only"):
        plan_compact(state, "lab", keep=newest)


def test_defragmented_member_is_skipped(etcd: EtcdHarness) -> None:
    chosen = etcd.state().members
    etcd.run_plan(plan_defragment(etcd.state(), "lab", chosen))
    state = etcd.state()
    assert not is_worth_defragmenting(state.members[0])
    with pytest.raises(InvalidInput, match="would not free significant space on any member"):
        plan_defragment(state, "lab")


def test_snapshot_is_saved_and_verified(etcd: EtcdHarness, tmp_path: Path) -> None:
    path = tmp_path / "etcd.db"
    plan = plan_snapshot(etcd.state(), "lab", etcd.state().members[0], str(path))
    out = etcd.run_plan(plan)
    assert "sha256" in out
    assert "revision" in out  # verified by etcdctl too
    info = verify_snapshot(path)
    assert (info.size, info.path) == (path.stat().st_size, path)
    with pytest.raises(PlanOutdated, match="will not be overwritten"):
        etcd.run_plan(plan)
    assert [p.name for p in tmp_path.iterdir()] == ["etcd.db"]
    data = path.read_bytes()
    for damaged in (data[:-1], data[:5000] + b"x" + data[5001:], b"", data[:32]):
        path.write_bytes(damaged)
        with pytest.raises(NasError, match="damaged"):
            verify_snapshot(path)


def test_cancelled_or_truncated_snapshot_leaves_no_file(etcd: EtcdHarness, tmp_path: Path) -> None:
    path = tmp_path / "etcd.db"
    job = Job("test")
    job.cancel()
    with pytest.raises(Cancelled):
        etcd.client.snapshot(etcd.cluster.endpoint(0), path, job=job)
    with pytest.raises(StoreError, match="No etcd endpoint is reachable"):
        etcd.client.snapshot("https://127.0.0.1:9", path)
    with pytest.raises(NasError, match="damaged"):
        write_snapshot(path, [(b"half", 100)], lambda _written, _left: None)
    assert list(tmp_path.iterdir()) == []


def test_snapshot_times_out_if_the_member_freezes(
    etcd: EtcdHarness, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("nasclustergui.remote.etcd.admin._SNAPSHOT_IDLE_TIMEOUT", 0.4)
    etcd.cluster.freeze(0)
    try:
        with pytest.raises(StoreError, match=r"in time|is reachable"):
            etcd.client.snapshot(etcd.cluster.endpoint(0), tmp_path / "etcd.db")
    finally:
        etcd.cluster.thaw(0)
    assert list(tmp_path.iterdir()) == []


def run(command: Command) -> None:
    subprocess.run(command.argv, check=True, timeout=20)


@needs_linux("the tools of a node")
def test_data_directory_is_moved_aside_and_restored(tmp_path: Path) -> None:
    data = tmp_path / "default"
    aside = tmp_path / "default.lost-1"
    owner = str(os.getuid()) if os.getuid() else ""  # The default is root.
    run(on_node.move_data_aside(str(data), str(aside), owner))  # the directory does not exist
    assert (data.is_dir(), aside.exists()) == (True, False)
    (data / "member").mkdir()
    run(on_node.move_data_aside(str(data), str(aside), owner))
    assert (list(data.iterdir()), (aside / "member").is_dir()) == ([], True)
    run(on_node.restore_data(str(data), str(aside)))
    assert (data / "member").is_dir()
    assert (tmp_path / "default.lost-1.new").is_dir()


@needs_linux("the tools of a node")
@pytest.mark.parametrize("before", ["A=1\nETCD_X=old\nB=2\n", "A=1\nB=2\nETCD_X=old", "A=1\nB=2\n"])
def test_settings_are_changed_and_restored(tmp_path: Path, before: str) -> None:
    file = tmp_path / "etcd"
    file.write_text(before)
    values = {"ETCD_X": "n=https://a:1,m=https://b:2", "ETCD_X_STATE": "existing"}
    run(on_node.change_settings(str(file), values, ".before"))
    lines = file.read_text().splitlines()
    assert sorted(lines) == sorted(["A=1", "B=2", *(f"{name}={value}" for name, value in values.items())])
    run(on_node.restore_settings(str(file), ".before"))
    assert file.read_text() == before
