"""Disk replacement: parsing a node's output, the diagnosis, and the plans."""

import os
import subprocess
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed, InvalidInput, UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.plan_json import from_json
from nasclustergui.core.resource_paths import resources_overlap
from nasclustergui.subsystems.gluster.bricks.only_copy import OnlyGoodCopy
from nasclustergui.subsystems.gluster.commands import volume_heal_info
from nasclustergui.subsystems.gluster.commands.changes import require_change_succeeded
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.disk_replacement.model import (
    BrickFault,
    BrickStorageState,
    DirectoryState,
    MountEntry,
)
from nasclustergui.subsystems.gluster.disk_replacement.plans import (
    PREPARE_SCRIPT,
    ResetPhase,
    plan_heal_and_verify,
    plan_replace,
    plan_reset,
)
from nasclustergui.subsystems.gluster.disk_replacement.read import VolumeDiagnosis
from nasclustergui.subsystems.gluster.disk_replacement.remedy import BrickRemedy, plan_remedy, recommend_remedy
from nasclustergui.subsystems.gluster.disk_replacement.storage import INSPECT_SCRIPT, parse_storage
from nasclustergui.subsystems.gluster.disk_replacement.validation import AcceptedRisks
from nasclustergui.subsystems.gluster.drivers import CHECK_TABLE, task_waiters_by_name
from nasclustergui.subsystems.gluster.layout import BrickSpec, VolumeSpec
from nasclustergui.subsystems.gluster.model import PeerState, TaskKind, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.pool import gluster_change_command
from nasclustergui.subsystems.gluster.thin_pools.model import ThinPoolMode, ThinStorage
from nasclustergui.subsystems.gluster.volumes import plans
from tests.recorded.plan_text import to_json
from tests.recorded.pools import GIB, peer, state, task, volume, with_bricks
from tests.support.disk_states import (
    BRICK,
    DATA,
    DISK,
    DOWN,
    EMPTY,
    GONE,
    HEALTHY,
    ID,
    LINE,
    OPTIONS,
    OTHER_ID,
    ROOT,
    diagnosis_of,
)
from tests.support.platforms import needs_linux
from tests.support.thin_pools import THIN_POOL

RECORDED = Path(__file__).parents[4] / "recorded" / "gluster"

# ---- Parsing

MOUNTS = (
    "overlay / overlay rw,relatime 0 0\n/dev/sdd /bricks/d1 xfs rw,noatime 0 0\n"
    "/dev/sde /bricks/my\\040disk ext4 ro 0 0"
)
KERNEL_LOG = (
    "[1.0] XFS (sdd1): Log I/O Error\n[2.0] XFS (sdd): Log I/O Error (0x6) detected. Shutting down filesystem.\n"
    "[3.0] blk_update_request: I/O error, dev sdd, sector 1"
)


def script_output(*lines: str, fstab: str = "", kernel: str = KERNEL_LOG) -> Result:
    parts = [
        *lines,
        "mounts",
        *MOUNTS.splitlines(),
        "fstab",
        *fstab.splitlines(),
        "kernel",
        *kernel.splitlines(),
        "end",
    ]
    return Result(0, "\n".join(parts) + "\n")


def test_node_output_is_parsed() -> None:
    (ground,) = parse_storage(
        "node2", ["/bricks/d1/data"], script_output(LINE, fstab="# disks\nUUID=1 /bricks/d1 xfs defaults 0 0\n")
    )
    assert ground.mount == MountEntry("/dev/sdd", "/bricks/d1", "xfs", frozenset({"rw", "noatime"}))
    assert (ground.directory_state, ground.volume_id, ground.entry_count) == (DirectoryState.PRESENT, ID, 255)
    assert (ground.size, ground.free) == (137216 * 4096, 128008 * 4096)
    assert (ground.inodes, ground.inodes_free, ground.fstab_mount_point) == (307200, 305635, "/bricks/d1")
    assert ground.kernel_messages == tuple(KERNEL_LOG.splitlines()[1:])  # sdd1 is a different device


def test_dead_disk_has_no_sizes_and_mount_with_space_is_found() -> None:
    dead = "unreadable\tInput/output error\t-\t0\t-\t-\t-\t-\t-"
    absent = "absent\t-\t-\t0\t4096\t10\t5\t10\t5"
    broken, read_only = parse_storage("node2", ["/bricks/d1/data", "/bricks/my disk/data"], script_output(dead, absent))
    assert (broken.directory_state, broken.error, broken.size) == (
        DirectoryState.UNREADABLE,
        "Input/output error",
        None,
    )
    assert read_only.mount is not None
    assert (read_only.mount.mount_point, read_only.read_only) == ("/bricks/my disk", True)


@pytest.mark.parametrize(
    "spoilt",
    [
        Result(0, ""),
        Result(1, script_output(LINE).stdout),
        Result(0, script_output(LINE).stdout.removesuffix("end\n")),
        Result(0, script_output(LINE, LINE).stdout),
        Result(0, script_output("present\t-").stdout),
        Result(0, script_output(LINE.replace("present", "perhaps")).stdout),
        Result(0, script_output(LINE.replace("439a56e0", "zzzz")).stdout),
    ],
)
def test_incomplete_output_raises(spoilt: Result) -> None:
    with pytest.raises(UnexpectedOutput):
        parse_storage("node2", ["/bricks/d1/data"], spoilt)


@needs_linux("the tools of a node")
def test_inspection_script_runs_and_changes_nothing(tmp_path: Path) -> None:
    (tmp_path / "full" / ".glusterfs").mkdir(parents=True)
    (tmp_path / "full" / "a b").write_text("x")
    (tmp_path / "empty").mkdir()
    (tmp_path / "file").write_text("x")
    paths = [str(tmp_path / name) for name in ("full", "empty", "file", "none", "none/deeper")]
    before = sorted(tmp_path.rglob("*"))
    argv = ["sh", "-c", INSPECT_SCRIPT, "sh", *paths]
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    grounds = parse_storage("here", paths, Result(done.returncode, done.stdout, done.stderr))
    kinds = [
        DirectoryState.PRESENT,
        DirectoryState.PRESENT,
        DirectoryState.FILE,
        DirectoryState.ABSENT,
        DirectoryState.ABSENT,
    ]
    assert [g.directory_state for g in grounds] == kinds
    assert [g.entry_count for g in grounds] == [1, 0, 0, 0, 0]
    assert [g.has_old_content for g in grounds] == [True, False, True, False, False]
    assert all(g.size for g in grounds)
    assert sorted(tmp_path.rglob("*")) == before


@needs_linux("the tools of a node")
@pytest.mark.parametrize(
    ("error", "expected"),
    [
        ("Input/output error", DirectoryState.UNREADABLE),
        ("Permission denied", DirectoryState.PRESENT),
        ("No such file or directory", DirectoryState.PRESENT),  # as in a container
    ],
)
def test_cached_directory_does_not_hide_a_failed_disk(tmp_path: Path, error: str, expected: DirectoryState) -> None:
    """Stubs stand in for the device. `lab/whole_machine/disk_replacement` pulls a disk from under a thin pool."""
    for name, script in {"findmnt": "echo /dev/mapper/brick", "dd": f"echo 'dd: {error}' >&2; exit 1"}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}")
        (tmp_path / name).chmod(0o755)
    argv = ["sh", "-c", INSPECT_SCRIPT, "sh", tmp_path]
    output = subprocess.check_output(argv, env={"PATH": f"{tmp_path}:{os.defpath}"}, text=True)
    (storage,) = parse_storage("here", [str(tmp_path)], Result(0, output, ""))
    assert storage.directory_state is expected


# ---- Diagnosis


@pytest.mark.parametrize(
    ("ground", "up", "fault", "same_place"),
    [
        (HEALTHY, True, BrickFault.NONE, True),
        (HEALTHY, False, BrickFault.PROCESS_DOWN, True),
        (replace(HEALTHY, free=0), False, BrickFault.FULL, False),
        (replace(HEALTHY, inodes=1000, inodes_free=0), True, BrickFault.FULL, False),
        (replace(HEALTHY, free=10 * GIB), True, BrickFault.NONE, True),  # nearly full, but not failed
        (EMPTY, False, BrickFault.EMPTY_DIRECTORY, True),
        (GONE, False, BrickFault.DIRECTORY_MISSING, True),
        (replace(HEALTHY, volume_id=OTHER_ID), False, BrickFault.FOREIGN_CONTENT, True),
        (replace(HEALTHY, volume_id=""), False, BrickFault.FOREIGN_CONTENT, True),
        (replace(HEALTHY, directory_state=DirectoryState.FILE, volume_id=""), False, BrickFault.FOREIGN_CONTENT, True),
        (replace(HEALTHY, mount=replace(DISK, options=frozenset({"ro"}))), True, BrickFault.READ_ONLY, False),
        (replace(GONE, mount=ROOT), False, BrickFault.NOT_MOUNTED, False),
        (replace(EMPTY, mount=ROOT), False, BrickFault.NOT_MOUNTED, False),
        (replace(HEALTHY, mount=ROOT), True, BrickFault.NONE, True),  # deliberately placed on the system disk
        (replace(GONE, fstab_mount_point="/bricks/d1/data0"), False, BrickFault.NOT_MOUNTED, False),
        (
            replace(GONE, directory_state=DirectoryState.UNREADABLE, error="Input/output error"),
            True,
            BrickFault.DISK_ERRORS,
            False,
        ),
        (
            BrickStorageState("node3", BRICK.path, inspection_error="node3: no answer"),
            None,
            BrickFault.UNKNOWN,
            False,
        ),
    ],
)
def test_brick_fault_is_diagnosed(
    ground: BrickStorageState, up: bool | None, fault: BrickFault, same_place: bool
) -> None:
    found = with_bricks(DATA, None, None, {"online": up})
    one = diagnosis_of(ground, found)
    assert one.fault is fault
    assert bool(one.reset_blocking_reason) is not same_place
    assert one.description.endswith((".", "answer"))
    assert "{" not in one.description + one.advice
    assert one.may_be_failing is (up is True and fault in (BrickFault.READ_ONLY, BrickFault.DISK_ERRORS))


@pytest.mark.parametrize(
    ("mode", "brick", "advice"),
    [
        (ThinPoolMode.OUT_OF_SPACE, BRICK.name, "Grow the pool"),
        (ThinPoolMode.NEEDS_REPAIR, BRICK.name, "lvconvert --repair"),
        (ThinPoolMode.WRITABLE, BRICK.name, "Free up disk space"),
        (ThinPoolMode.OUT_OF_SPACE, "node1:/another", "Free up disk space"),
    ],
)
def test_advice_for_a_full_brick_depends_on_its_thin_pool(mode: ThinPoolMode, brick: str, advice: str) -> None:
    thin_storage = ThinStorage((replace(THIN_POOL, mode=mode, bricks=(brick,)),))
    assert advice in diagnosis_of(replace(HEALTHY, free=0), replace(DOWN, thin_storage=thin_storage)).advice


def test_brick_of_disconnected_peer_is_not_a_failed_disk() -> None:
    pool = state(DOWN, peers=[peer(1), peer(2), peer(3, PeerState.DISCONNECTED)])
    assert (
        diagnosis_of(BrickStorageState("node3", BRICK.path, inspection_error="connection timeout"), pool=pool).fault
        is BrickFault.NODE_OFFLINE
    )


def test_recommended_remedy() -> None:
    def way(ground: BrickStorageState, found: Volume = DOWN) -> BrickRemedy:
        one = diagnosis_of(ground, found)
        return recommend_remedy(VolumeDiagnosis(state(found), found, (one,), {}), one)

    assert way(HEALTHY) is BrickRemedy.RESTART
    assert way(replace(HEALTHY, free=0)) is BrickRemedy.RESTART
    assert way(GONE) is BrickRemedy.RESET_BRICK
    assert way(replace(GONE, mount=ROOT)) is BrickRemedy.REPLACE_BRICK
    assert way(HEALTHY, DATA) is BrickRemedy.NOTHING
    assert way(HEALTHY, with_bricks(DATA, {"heal_pending": 3})) is BrickRemedy.HEAL_AND_VERIFY


# ---- Plans


def command_lines(plan: Plan) -> list[str]:
    """Return the commands without options and scripts, after checking the invariants of every plan."""
    assert from_json(to_json(plan)) == plan
    known = set(CHECK_TABLE.preconditions)
    for step in plan.steps:
        assert set(step.precondition.split()) <= known
        assert step.background_task in ("", *task_waiters_by_name())
        assert step.undo_text
    assert plan.confirmation_name == "data"
    assert plan.undo_text
    assert plan.cancel_effect_text
    return [str(s.command).removeprefix(OPTIONS) if s.command.argv[0] == "gluster" else "sh" for s in plan.steps]


def test_reset_stops_prepares_commits_heals_and_verifies() -> None:
    plan = plan_reset(diagnosis_of(), state(DOWN), "lab")
    name = BRICK.name
    assert command_lines(plan) == [
        f"volume reset-brick data {name} start",
        "sh",
        f"volume reset-brick data {name} {name} commit",
        "volume start data force",
        "volume heal data full",
        "gluster --mode=script --timeout=180 --xml volume heal data info summary",
    ]
    prepare = plan.steps[1]
    assert (prepare.node, prepare.command.argv[3:]) == ("node3", ("sh", BRICK.path, "/bricks/d1", ""))
    assert [s.background_task for s in plan.steps[2:]] == ["disk_settled", "disk_up", "disk_heal", "disk_verify"]
    assert "disk_not_only_copy" in plan.steps[0].precondition
    assert "disk_ready" in plan.steps[2].precondition
    assert plan.risk is Risk.CAUTION
    assert "force" not in plan.steps[2].command.argv  # GlusterFS's own safety checks stay active


def test_existing_directory_is_renamed_not_deleted() -> None:
    with pytest.raises(InvalidInput, match="not empty"):
        plan_reset(diagnosis_of(replace(HEALTHY, volume_id=OTHER_ID)), state(DOWN), "lab")
    plan = plan_reset(
        diagnosis_of(replace(HEALTHY, volume_id=OTHER_ID)),
        state(DOWN),
        "lab",
        accepted_risks=AcceptedRisks(rename_existing=True),
    )
    aside = plan.steps[1].command.argv[-1]
    assert aside.startswith(f"{BRICK.path}.before-")
    assert aside in plan.undo_text
    assert any(aside in meaning.text for meaning in plan.consequences)


def destination(node: int = 4, path: str = "/bricks/d1/data0", **more: Any) -> tuple[BrickSpec, BrickStorageState]:
    ground = replace(GONE, node=f"node{node}", path=path, **more)
    return BrickSpec(f"node{node}", path, f"node{node}", size=ground.size, free=ground.free), ground


def replace_plan(where: tuple[BrickSpec, BrickStorageState], found: Volume = DOWN, **more: Any) -> Plan:
    one = diagnosis_of(found=found, storage=replace(GONE, path=found.bricks[2].path))
    return plan_replace(one, *where, state(found), "lab", **more)


def test_replace_prepares_destination_first() -> None:
    plan = replace_plan(destination())
    old = BRICK.name
    new = "node4:/bricks/d1/data0"
    assert command_lines(plan)[:3] == [
        "sh",
        f"volume replace-brick data {old} {new} commit force",
        "volume start data force",
    ]
    assert plan.steps[0].node == "node4"
    assert plan.steps[1].driver_args["old"] == old
    assert plan.steps[1].driver_args["bricks"] == new
    assert {"bricks_unused", "disk_ready", "disk_not_only_copy", "no_task"} <= set(plan.steps[1].precondition.split())
    assert any("is left in place" in meaning.title for meaning in plan.consequences)


@pytest.mark.parametrize(
    ("where", "words"),
    [
        (destination(2, "/bricks/d2/x"), "two bricks on node2"),
        (destination(1), "overlaps with a brick"),
        (destination(mount=ROOT), "system disk"),
        (destination(fstab_mount_point="/bricks"), "system disk"),
        (destination(path="/bricks/d1"), "mount point"),
        (destination(mount=replace(DISK, options=frozenset({"ro"}))), "read-only"),
        (destination(directory_state=DirectoryState.UNREADABLE, error="Input/output error"), "returns errors"),
        (destination(inspection_error="node4: no answer"), "unknown"),
        (destination(free=10 * GIB), "10.0.GiB free"),
        (destination(directory_state=DirectoryState.PRESENT, entry_count=1), "not empty"),
        (destination(9), "not a member"),
    ],
)
def test_bad_destinations_are_refused(where: tuple[BrickSpec, BrickStorageState], words: str) -> None:
    with pytest.raises(InvalidInput, match=words) as caught:
        replace_plan(where)
    assert caught.value.hint or "read-only" in words


def test_plan_conflicts_with_stopping_volume_or_reusing_destination() -> None:
    plan = replace_plan(destination())
    taken = VolumeSpec("new", VolumeType.DISTRIBUTE, (destination()[0],))
    for plan_of in (plans.plan_stop, plans.plan_delete):
        assert resources_overlap(plan.locked_resources, plan_of(DOWN, state(DOWN), "lab").locked_resources)
    assert resources_overlap(
        plan.locked_resources, plans.plan_create_volume(taken, state(DOWN), "lab").locked_resources
    )
    assert not resources_overlap(
        plan.locked_resources, plans.plan_start(DOWN, state(DOWN), "lab", force=True).locked_resources
    )


def test_risky_placement_can_be_accepted() -> None:
    assert replace_plan(destination(2, "/bricks/d2/x"), accepted_risks=AcceptedRisks(risky_placement=True)).steps
    assert replace_plan(destination(free=10 * GIB), accepted_risks=AcceptedRisks(risky_placement=True)).steps
    with pytest.raises(InvalidInput, match="system disk"):
        replace_plan(
            destination(mount=ROOT),
            accepted_risks=AcceptedRisks(rename_existing=True, risky_placement=True, data_loss=True),
        )


def test_losing_only_good_copy_is_destructive() -> None:
    only = OnlyGoodCopy("data", BRICK.name, 1, 3, "3 entries have no other good copy.")
    with pytest.raises(InvalidInput, match="no other good copy"):
        replace_plan(destination(), only_good_copy=only)
    plan = replace_plan(destination(), only_good_copy=only, accepted_risks=AcceptedRisks(data_loss=True))
    assert plan.risk is Risk.DESTRUCTIVE
    assert "disk_not_only_copy" not in plan.steps[1].precondition
    assert "3 entries" in plan.consequences[0].text


def test_distributed_volume_is_refused_with_hint() -> None:
    plain = replace(volume(VolumeType.DISTRIBUTE), uuid=ID)
    with pytest.raises(InvalidInput) as caught:
        replace_plan(destination(), plain)
    assert "Add a brick on the new disk" in caught.value.hint
    with pytest.raises(InvalidInput):
        plan_heal_and_verify(plain, plain.bricks[0].name, state(plain), "lab")


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({"status": VolumeStatus.STOPPED}, "not started"),
        ({"tasks": (task(),)}, "rebalance"),
        ({"tasks": (task(TaskKind.REMOVE_BRICK),)}, "being removed"),
    ],
)
def test_stopped_or_busy_volume_is_refused(change: Mapping[str, Any], words: str) -> None:
    found = replace(DOWN, **change)
    with pytest.raises(InvalidInput, match=words):
        plan_reset(diagnosis_of(found=found), state(found), "lab")


def test_reset_can_be_split_into_start_and_commit() -> None:
    broken = diagnosis_of(replace(GONE, directory_state=DirectoryState.UNREADABLE, error="x"), DATA)
    # regardless of the disk's state
    assert len(plan_reset(broken, state(DATA), "lab", phase=ResetPhase.START).steps) == 1
    with pytest.raises(InvalidInput, match="is still running"):
        plan_reset(
            diagnosis_of(HEALTHY, DATA),
            state(DATA),
            "lab",
            phase=ResetPhase.COMMIT,
            accepted_risks=AcceptedRisks(rename_existing=True),
        )
    commit = plan_reset(diagnosis_of(), state(DOWN), "lab", phase=ResetPhase.COMMIT)
    assert [step.background_task for step in commit.steps][-2:] == ["disk_heal", "disk_verify"]
    assert "start" not in commit.steps[1].command.argv


def test_brick_with_healthy_disk_is_only_restarted() -> None:
    found = VolumeDiagnosis(state(DOWN), DOWN, (diagnosis_of(HEALTHY),), {})
    plan = plan_remedy(found, found.bricks[0], BrickRemedy.RESTART, "lab")
    assert command_lines(plan)[:2] == ["volume start data force", "volume heal data"]
    broken = VolumeDiagnosis(state(DOWN), DOWN, (diagnosis_of(),), {})
    with pytest.raises(InvalidInput):
        plan_remedy(broken, broken.bricks[0], BrickRemedy.RESTART, "lab")
    with pytest.raises(InvalidInput):
        plan_remedy(found, found.bricks[0], BrickRemedy.NOTHING, "lab")


def run_prepare(path: Path, mount: str, aside: str = "") -> subprocess.CompletedProcess[str]:
    argv = ["sh", "-c", PREPARE_SCRIPT, "sh", str(path), mount, aside]
    return subprocess.run(argv, capture_output=True, text=True, check=False)


@needs_linux("the tools of a node")
def test_prepare_script_refuses_anything_but_expected_disk(tmp_path: Path) -> None:
    mount = subprocess.run(
        ["stat", "-c", "%m", str(tmp_path)], capture_output=True, text=True, check=True
    ).stdout.strip()
    refused = run_prepare(tmp_path / "brick", str(tmp_path))  # a plain directory, not a mount point
    assert refused.returncode
    assert "no disk is mounted" in refused.stderr
    assert run_prepare(tmp_path / "brick", "/").returncode
    assert list(tmp_path.iterdir()) == []
    if mount == "/":
        return  # the rest needs a separate file system
    (tmp_path / "brick").mkdir()
    (tmp_path / "brick" / "old").write_text("x")
    assert run_prepare(tmp_path / "brick", mount).returncode  # not empty
    assert run_prepare(tmp_path / "brick", mount, str(tmp_path / "aside")).returncode == 0
    assert (tmp_path / "aside" / "old").exists()
    assert list((tmp_path / "brick").iterdir()) == []


# ---- GlusterFS responses

RESET = gluster_change_command("volume", "reset-brick", "rep3", "node4:/bricks/d1/rep3n", "start")
REPLACE = gluster_change_command("volume", "replace-brick", "rep3", "a:/b", "c:/d", "commit", "force")


@pytest.mark.parametrize(
    ("name", "command", "words"),
    [
        ("reset-brick-commit-force", RESET, "still running"),
        (
            "replace-brick-source-not-in-volume",
            REPLACE,
            "does not belong",
        ),
    ],
)
def test_recorded_refusals(name: str, command: Command, words: str) -> None:
    with pytest.raises(CommandFailed, match=words):
        require_change_succeeded(GlusterResponse(command, Result(0, (RECORDED / f"{name}.xml").read_text())))


def test_recorded_reset_is_accepted() -> None:
    text = (RECORDED / "reset-brick-start.xml").read_text()
    assert require_change_succeeded(GlusterResponse(RESET, Result(0, text)))


def test_final_heal_summary_is_accepted() -> None:
    text = (RECORDED / "heal-info-summary-clean.xml").read_text()
    assert require_change_succeeded(GlusterResponse(volume_heal_info("data", "summary"), Result(0, text))) == ""


@pytest.mark.parametrize(
    ("said", "words"),
    [
        (
            "Pre Validation failed on node3. Brick not available.It may be containing or be contained by an existing "
            "brick.Use 'force' option to override this.",
            "already belongs to a volume",
        ),
        (
            "Pre Validation failed on node3. lstat failed on /bricks/d1/rep3. Reason : Input/output error",
            "cannot be read",
        ),
        (
            "replace-brick is not permitted on distribute only volumes. Please use add-brick and remove-brick "
            "operations instead.",
            "without redundancy",
        ),
    ],
)
def test_refusals_seen_in_the_lab(said: str, words: str) -> None:
    xml = f"<cliOutput><opRet>-1</opRet><opErrno>0</opErrno><opErrstr>{said}</opErrstr></cliOutput>"
    with pytest.raises(CommandFailed, match=words) as caught:
        require_change_succeeded(GlusterResponse(REPLACE, Result(0, xml)))
    assert caught.value.hint


def test_taking_a_brick_offline_warns_if_its_set_loses_quorum() -> None:
    degraded = with_bricks(DATA, {"online": False})
    diagnosis = diagnosis_of(found=degraded)
    stop = plan_reset(diagnosis, state(degraded), "lab", phase=ResetPhase.START)
    for plan in (stop, plan_reset(diagnosis, state(degraded), "lab"), replace_plan(destination(), degraded)):
        assert plan.consequences[0].severity is Severity.CRITICAL
        assert plan.consequences[0].title == f"Set 1 loses quorum without {BRICK.name}"
        assert "continues" not in str(plan.consequences)
        assert "keep working" not in str(plan.consequences)


def test_trailing_slash_in_fstab_does_not_make_a_disk_unmounted() -> None:
    output = script_output("absent\t-\t-\t0\t-\t-\t-\t-\t-", fstab="/dev/sdb /bricks/d1/ xfs defaults 0 0")
    (storage,) = parse_storage("node3", ["/bricks/d1/data"], output)
    assert storage.fstab_mount_point == "/bricks/d1"
    assert not storage.mount_missing


def test_brick_with_unknown_status_is_not_described_as_running() -> None:
    diagnosis = diagnosis_of(HEALTHY, with_bricks(DATA, None, None, {"online": None}))
    assert "is unknown" in diagnosis.description
