"""What the bricks store about quotas, corruption and their disks, and the problems that follow from it."""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickStorageState, DirectoryState, MountEntry
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.impact import failure_effects
from nasclustergui.subsystems.gluster.inspection.corruption import scrub_findings
from nasclustergui.subsystems.gluster.inspection.disks import bricks_to_examine, disk_faults, with_disk_faults
from nasclustergui.subsystems.gluster.inspection.quotas import parse_usage, quota_enforcement
from nasclustergui.subsystems.gluster.inspection.scripts import BrickOutputs, split_by_brick
from nasclustergui.subsystems.gluster.model import ReachedQuota, Volume, VolumeType
from tests.recorded.fake_gluster import make_response
from tests.recorded.pools import state, volume, with_bricks
from tests.support.impact_states import with_backlogs

DATA = with_backlogs(volume())
TWO_SETS = volume(nodes=(1, 2, 3, 4), size=2)
ARBITER = with_backlogs(volume(VolumeType.ARBITER))
DISPERSE = volume(VolumeType.DISPERSE)
MOUNT = MountEntry("/dev/sdb", "/bricks/d1", "xfs", frozenset({"rw"}))
ROOT_MOUNT = MountEntry("/dev/sda", "/", "ext4")


def outputs(data: Volume, *texts: str) -> BrickOutputs:
    return BrickOutputs({(data.name, brick.name): text for brick, text in zip(data.bricks, texts, strict=False)}, {})


def attributes(size: int = 0, files: int = 0, path: str = ".", kind: str = "set", limit: int = 100) -> str:
    return (
        f"# file: {path}\ntrusted.glusterfs.quota.limit-{kind}.1=0x{limit:016x}ffffffffffffffff\n"
        f"trusted.glusterfs.quota.size.1=0x{size % 2**64:016x}{files:016x}{1:016x}\n"
    )


# ---- Quotas


@pytest.mark.parametrize(
    ("data", "sizes", "is_reached"),
    [
        (DATA, (99, 99, 99), False),
        (DATA, (100, 100, 100), True),
        (DATA, (-512, -512, -512), False),
        (ARBITER, (100, 100, 0), True),
        (TWO_SETS, (60, 60, 40, 40), True),
        (TWO_SETS, (60, 60, 39, 39), False),
        (DISPERSE, (50, 50, 50), True),
        (DISPERSE, (49, 49, 49), False),
        (with_backlogs(DATA, 0, 5, 5), (100, 20, 20), False),  # the first brick has missed the deletions
    ],
)
def test_usage_is_added_up_like_in_glusterfs(data: Volume, sizes: tuple[int, ...], is_reached: bool) -> None:
    found = quota_enforcement(data, outputs(data, *map(attributes, sizes)))
    assert found.reached_limits == ((ReachedQuota("/", 100),) if is_reached else ())


@pytest.mark.parametrize(("files", "is_reached"), [(2, True), (1, False)])
def test_directories_count_once_towards_an_object_limit(files: int, is_reached: bool) -> None:
    text = attributes(files=files, kind="objects", limit=5 if is_reached else 4)
    assert bool(quota_enforcement(TWO_SETS, outputs(TWO_SETS, *[text] * 4)).reached_limits) is is_reached


def test_reached_quotas_name_the_volume_or_the_directory() -> None:
    text = attributes(100) + attributes(100, path=r"home/a\134{b}")
    problems = find_problems(state(replace(DATA, quota=quota_enforcement(DATA, outputs(DATA, text)))))
    assert [(problem.key, problem.severity, problem.title) for problem in problems] == [
        ("gluster/data/writes/quota", Severity.CRITICAL, "Volume data has reached its quota: clients cannot write"),
        (r"gluster/data/quota/home/a\{b}", Severity.WARN, r"Volume data: /home/a\{b} has reached its quota"),
    ]


def test_stopped_quota_daemon_matters_only_with_limits() -> None:
    with_limit = quota_enforcement(DATA, outputs(DATA, attributes(), "@no-quotad\n" + attributes()))
    assert with_limit.nodes_without_daemon == ("node2",)
    assert not quota_enforcement(DATA, outputs(DATA, "\n", "@no-quotad\n")).nodes_without_daemon


def test_unreadable_usage_is_not_healthy() -> None:
    quota = quota_enforcement(DATA, BrickOutputs({}, {"node1": "getfattr is not installed"}))
    assert [problem.severity for problem in find_problems(state(replace(DATA, quota=quota)))] == [Severity.UNKNOWN]


@given(st.lists(st.sampled_from(attributes(5).split("\n")) | st.text()))
def test_usage_parser_accepts_any_text(lines: list[str]) -> None:
    parse_usage("\n".join(lines))


@pytest.mark.parametrize("output", ["", "@brick\n@end\n", "@brick\n@brick\n"])
def test_incomplete_output_is_rejected(output: str) -> None:
    with pytest.raises(UnexpectedOutput):
        split_by_brick(make_response("sh", output), brick_count=2)


# ---- Corruption


@pytest.mark.parametrize(
    ("data", "marked", "severity"),
    [
        (DATA, ("a", "a", ""), Severity.WARN),
        (DATA, ("a", "a", "a"), Severity.CRITICAL),
        (ARBITER, ("a", "a", ""), Severity.CRITICAL),
        (DISPERSE, ("a", "", ""), Severity.WARN),
        (DISPERSE, ("a", "a", ""), Severity.CRITICAL),
    ],
)
def test_corrupted_file_is_critical_without_a_good_copy(
    data: Volume, marked: tuple[str, ...], severity: Severity
) -> None:
    (problem,) = find_problems(state(replace(data, scrub=scrub_findings(data, outputs(data, *marked)))))
    assert (problem.title, problem.severity) == ("Volume data: 1 file is corrupted", severity)


@pytest.mark.parametrize(("node", "is_harmful"), [("node1", False), ("node2", True), ("node3", False)])
def test_node_with_the_only_good_copy_must_stay(node: str, is_harmful: bool) -> None:
    data = replace(ARBITER, scrub=scrub_findings(ARBITER, outputs(ARBITER, "a")))
    effects = failure_effects(state(data), FailureScenario(frozenset({node})))
    assert any(effect.harm >= Harm.UNKNOWN for effect in effects) is is_harmful


# ---- Disks


def examined(data: Volume, directory: DirectoryState, count: int = 1, **more: object) -> Volume:
    values = {"mount": MOUNT, "volume_id": data.uuid, **more}
    storages = {
        (brick.node, brick.path): BrickStorageState(brick.node, brick.path, directory, **values)
        for brick in data.bricks[:count]
    }
    return with_disk_faults(data, disk_faults(data, storages))


@pytest.mark.parametrize("online", [True, False])
@pytest.mark.parametrize(
    ("directory", "more", "cause"),
    [
        (DirectoryState.UNREADABLE, {"error": "Input/output error"}, "failed disk"),
        (DirectoryState.ABSENT, {"mount": ROOT_MOUNT}, "disk not mounted"),
        (DirectoryState.ABSENT, {}, "brick data missing"),
        (DirectoryState.PRESENT, {"mount": replace(MOUNT, options=frozenset({"ro"}))}, "read-only disk"),
        (
            DirectoryState.PRESENT,
            {"mount": replace(MOUNT, options=frozenset({"rw", "emergency_ro"}))},
            "read-only disk",
        ),
    ],
)
def test_failed_disk_offers_its_replacement(online: bool, directory: DirectoryState, more: dict, cause: str) -> None:
    (problem,) = find_problems(state(examined(with_bricks(DATA, {"online": online}), directory, **more)))
    assert problem.title == f"Volume data: 2 of 3 replicas online ({cause} on node1)"
    assert problem.action.label == "Replace failed disk…"
    assert not any("offline bricks" in step for step in problem.advice)


def test_stopped_brick_on_a_working_disk_is_started() -> None:
    (problem,) = find_problems(state(examined(with_bricks(DATA, {"online": False}), DirectoryState.PRESENT)))
    assert problem.action.label == "Start offline bricks…"


def test_running_bricks_that_cannot_be_examined_raise_no_alarm() -> None:
    assert examined(DATA, DirectoryState.PRESENT, volume_id="", entry_count=3) == DATA  # no getfattr
    assert examined(DATA, DirectoryState.UNREADABLE, error="Permission denied") == DATA
    assert examined(DATA, DirectoryState.ABSENT, count=3, mount=ROOT_MOUNT) == DATA  # in containers
    assert examined(DATA, DirectoryState.UNKNOWN, inspection_error="timeout") == DATA


def test_only_offline_and_doubtful_bricks_are_examined() -> None:
    data = with_bricks(DATA, {"online": False})
    working = {(brick.node, brick.path) for brick in data.bricks[:2]}
    assert [brick.node for brick in bricks_to_examine([data], working)] == ["node1", "node3"]
