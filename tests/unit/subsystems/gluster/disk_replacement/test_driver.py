"""Disk replacement: the checks before each step, and following and verifying the heal."""

import subprocess
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandTimeout, InvalidInput, NasError, OutcomeUnknown
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.commands.heal import HealIndex
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.disk_replacement import driver
from nasclustergui.subsystems.gluster.disk_replacement.meter import BrickHealMeter, healed_fraction
from nasclustergui.subsystems.gluster.disk_replacement.model import DirectoryState
from nasclustergui.subsystems.gluster.disk_replacement.plans import plan_reset
from nasclustergui.subsystems.gluster.disk_replacement.read import inspect_destination
from nasclustergui.subsystems.gluster.disk_replacement.storage import inspect_paths
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.pool import Pool
from tests.recorded.pools import GIB, state, with_bricks
from tests.support.disk_states import BRICK, DATA, DOWN, LINE, diagnosis_of
from tests.support.gluster_checks import precondition_difference
from tests.support.platforms import needs_posix


@dataclass
class FakeClient:
    answers: dict[str, Any] = field(default_factory=dict)

    def query(self, command: Command, parse: Callable[[GlusterResponse], Any], job: Job) -> tuple[Any, str]:
        key = next(k for k in self.answers if k in str(command))
        return self.answers[key], "node1"

    def query_node(self, node: str, command: Command, parse: Callable[[GlusterResponse], Any], job: Job) -> Any:
        return (HealIndex(self.answers[node]),)  # the number of entries that its only brick lists


@dataclass
class FakeNode:
    result: Result | NasError

    def run(self, command: Command, job: Job | None = None) -> Result:
        if isinstance(self.result, NasError):
            raise self.result
        return self.result


def fake_pool(pool: GlusterState, nodes: Mapping[str, Result | NasError], **answers: Any) -> Pool:
    made = {name: FakeNode(result) for name, result in nodes.items()}
    return Pool(FakeClient(answers), made, lambda job: pool, lambda job: pool)  # type: ignore[arg-type]


def on_disk(line: str, mounts: str = "/dev/sdd /bricks/d1 xfs rw 0 0") -> Result:
    return Result(0, "\n".join([line, "mounts", mounts, "fstab", "kernel", "end"]))


EMPTY_LINE = "present\t-\t-\t0\t4096\t10\t5\t10\t5"


def check(name: str, step: Step, result: Result) -> str:
    return precondition_difference(name, fake_pool(state(DOWN), {"node3": result}), step, Job(""))


def test_disk_is_inspected_again_before_each_step() -> None:
    plan = plan_reset(diagnosis_of(), state(DOWN), "lab")
    prepare = plan.steps[1]
    commit = plan.steps[2]
    absent = EMPTY_LINE.replace("present", "absent")
    assert check("disk_as_seen", prepare, on_disk(absent)) == ""
    assert "has changed since the plan was made" in check("disk_as_seen", prepare, on_disk(EMPTY_LINE))
    assert check("disk_ready", commit, on_disk(EMPTY_LINE)) == ""
    assert "not the empty directory" in check("disk_ready", commit, on_disk(absent))
    assert "not the empty directory" in check("disk_ready", commit, on_disk(LINE))
    for name, step in (("disk_as_seen", prepare), ("disk_ready", commit)):
        assert "no longer a disk mounted" in check(name, step, on_disk(EMPTY_LINE, "/dev/sda / ext4 rw 0 0"))
        assert "A different disk" in check(name, step, on_disk(EMPTY_LINE, "/dev/sdx /bricks/d1 xfs rw 0 0"))
        assert "read-only" in check(name, step, on_disk(EMPTY_LINE, "/dev/sdd /bricks/d1 xfs ro 0 0"))
        broken = "unreadable\tInput/output error\t-\t0\t-\t-\t-\t-\t-"
        assert "returns errors" in check(name, step, on_disk(broken))


def test_unreachable_nodes_are_reported() -> None:
    pool = fake_pool(state(DATA), {"node1": on_disk(LINE), "node3": CommandTimeout("node3", "it hangs")})
    found = inspect_paths(pool, {"node1": ["/a"], "node3": ["/b"], "other": ["/c"]}, Job(""))
    assert found["node1", "/a"].inspection_error == ""
    assert "node3" in found["node3", "/b"].inspection_error
    assert found["other", "/c"].inspection_error


def test_destination_must_be_valid_brick_on_known_node() -> None:
    pool = fake_pool(state(DATA), {"node3": on_disk(EMPTY_LINE)})
    spec, ground = inspect_destination(pool, state(DATA), "node3:/bricks/d1/new", Job(""))
    assert (spec.node, spec.mount_point, ground.directory_state) == ("node3", "/bricks/d1", DirectoryState.PRESENT)
    for bad in ("nonsense", "node9:/a", "node3:/a b"):
        with pytest.raises(InvalidInput):
            inspect_destination(pool, state(DATA), bad, Job(""))


@pytest.fixture
def quick(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("HEAL_POLL_INTERVAL", "START_POLL_INTERVAL", "VERIFY_INTERVAL"):
        monkeypatch.setattr(driver, name, 0.0)


def newer_state(found: Volume) -> GlusterState:
    return state(found, status_read_at=1e12)


STEP = Step(
    "", "node1", Command(("true",)), "gluster", driver_args={"volume": "data", "brick": BRICK.name, "full": "yes"}
)


@pytest.mark.usefixtures("quick")
def test_a_heal_ends_when_the_disks_list_nothing() -> None:
    pool = fake_pool(newer_state(DATA), {}, node1=0, node2=0, node3=0, statistics=())
    job = Job("")
    driver.follow_disk_heal(pool, STEP, job)
    assert "has no pending heals" in job.output[-1][2]


@pytest.mark.usefixtures("quick")
def test_idle_heal_is_triggered_again_even_after_a_failure(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(driver, "RETRIGGER_INTERVAL", 0.0)
    monkeypatch.setattr(driver, "HEAL_STALL_TIMEOUT", 30.0)
    client = FakeClient({"node1": 7, "node2": 7, "node3": 0, "statistics": ()})
    sent: list[tuple[str, ...]] = []

    def run_change(node: str, command: Command, job: Job) -> None:
        sent.append(command.argv[-3:])
        if len(sent) == 1:
            raise CommandTimeout(node, "it hangs")
        client.answers.update(node1=0, node2=0)

    monkeypatch.setattr(client, "run_change", run_change, raising=False)
    driver.follow_disk_heal(replace(fake_pool(newer_state(DATA), {}), client=client), STEP, Job(""))
    assert sent[:2] == [("volume", "heal", "data")] * 2


@pytest.mark.usefixtures("quick")
def test_a_brick_that_dies_ends_the_heal(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(driver, "OFFLINE_TIMEOUT", 0.0)
    with pytest.raises(NasError, match="went offline during the heal") as caught:
        driver.follow_disk_heal(fake_pool(newer_state(DOWN), {}, node1=3, node2=3), STEP, Job(""))
    assert "Replace failed disk…" in caught.value.hint


@pytest.mark.usefixtures("quick")
def test_a_brick_that_was_replaced_by_somebody_else_ends_the_watching() -> None:
    step = replace(STEP, driver_args={**STEP.driver_args, "brick": "node9:/x"})
    with pytest.raises(NasError, match="no longer a brick"):
        driver.follow_disk_heal(fake_pool(newer_state(DATA), {}), step, Job(""))
    with pytest.raises(NasError, match="no longer a brick"):
        driver.follow_disk_verify(fake_pool(newer_state(DATA), {}), step, Job(""))


def count_results(*numbers: str) -> dict[str, Result | NasError]:
    return {f"node{n}": Result(0, text) for n, text in enumerate(numbers, 1)}


def heal_summary(entries: int = 0, connected: bool = True) -> tuple[Any, ...]:
    return tuple(SimpleNamespace(brick=b.name, connected=connected, entry_count=entries) for b in DATA.bricks)


@pytest.mark.usefixtures("quick")
def test_the_proof_counts() -> None:
    job = Job("")
    driver.follow_disk_verify(
        fake_pool(newer_state(DATA), count_results("256\n", "256\n", "256\n"), summary=heal_summary()), STEP, job
    )
    assert "is complete: 256" in job.output[-1][2]
    busy = Job("")  # clients write during the count
    driver.follow_disk_verify(
        fake_pool(newer_state(DATA), count_results("250", "260", "255"), summary=heal_summary()), STEP, busy
    )


@pytest.mark.parametrize(
    "nodes", [{**count_results("256", "many"), "node3": CommandTimeout("node3", "x")}, count_results("", "", "256")]
)
def test_outcome_is_unknown_without_counts_to_compare(nodes: Mapping[str, Result | NasError]) -> None:
    with pytest.raises(OutcomeUnknown, match="could not be compared"):
        driver.follow_disk_verify(fake_pool(newer_state(DATA), nodes, summary=heal_summary()), STEP, Job(""))


@pytest.mark.usefixtures("quick")
@pytest.mark.parametrize(
    ("numbers", "info", "words"),
    [
        (("256", "256", "12"), heal_summary(), "its file count differs"),
        (("256", "256", "256"), heal_summary(3), "3 entries pending heal"),
        (("256", "256", "256"), heal_summary(connected=False), "not connected"),
    ],
)
def test_what_is_not_proved_is_an_error(
    numbers: tuple[str, ...], info: tuple[Any, ...], words: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(driver, "VERIFY_STALL_TIMEOUT", -1.0)
    with pytest.raises(NasError, match=words):
        driver.follow_disk_verify(fake_pool(newer_state(DATA), count_results(*numbers), summary=info), STEP, Job(""))


@needs_posix("POSIX paths and file modes")
def test_count_excludes_glusterfs_internal_entries(tmp_path: Path) -> None:
    (tmp_path / ".glusterfs" / "00").mkdir(parents=True)
    (tmp_path / ".glusterfs-anonymous-inode-x").mkdir()
    (tmp_path / "dir" / ".glusterfs").mkdir(parents=True)
    (tmp_path / "dir" / "new\nline").write_text("x")
    done = subprocess.run(
        shell(driver.COUNT_ENTRIES_SCRIPT, str(tmp_path)).argv, capture_output=True, text=True, check=True
    )
    assert done.stdout.strip() == "3"


def test_progress_compares_file_systems() -> None:
    full = {"inodes": 1000, "inodes_free": 500}
    new = {"inodes": 1000, "inodes_free": 900, "free": 90 * GIB}
    half = with_bricks(DATA, full, full, new)
    assert healed_fraction(half, BRICK.name) == pytest.approx(0.2)  # 100 of 500 files, 10 of 50 GiB
    assert healed_fraction(DATA, "node9:/x") is None
    meter = BrickHealMeter(BRICK.name)
    assert meter.add(0.0, half, 10).progress == pytest.approx(0.2)
    assert meter.add(9.0, with_bricks(DATA, full, full, full), 10).progress == pytest.approx(0.99)
    assert meter.add(18.0, half, 10).progress == pytest.approx(0.99)  # progress never decreases


def test_names_without_contents_count_as_half_done() -> None:
    small = {"inodes": 1000, "inodes_free": 500, "free": 100 * GIB - 1000, "heal_pending": 30}
    found = with_bricks(DATA, small, small, {**small, "heal_pending": 0})
    assert healed_fraction(found, BRICK.name) == 1.0
    assert healed_fraction(found, BRICK.name, peak=60) == pytest.approx(0.75)
