"""Restore points of failover volumes, and the node that restores."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.file_server.restore.failover import on_target_holder, snapshot_points
from nasclustergui.cluster.file_server.restore.model import FileRestoreSpec, LocationKind, RestoreLocation
from nasclustergui.cluster.file_server.restore.safeguards import subvolume_snapshot_steps
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.subsystems.share.model.failover import Subvolume, SubvolumeReport, SubvolumeSnapshot
from tests.support.failover_states import HEALTHY, MOVING, with_holder
from tests.support.restore_scenes import BACKUP, TIME

DAILY = SubvolumeSnapshot("auto-daily_20261123-020000", TIME)
MANUAL = SubvolumeSnapshot("manual_20261123-090000", TIME + 60)
REPORT = SubvolumeReport(1, (Subvolume(""), Subvolume("mail", (DAILY,)), Subvolume("projects", (DAILY, MANUAL))))
VOLUME = RestoreLocation.of_volume("fast")


def folders_by_point(location: RestoreLocation) -> dict[str, tuple[str, ...]]:
    return {point.id: point.folders for point in snapshot_points(with_holder(subvolume_report=REPORT), location)}


def test_a_point_covers_only_the_subvolumes_that_have_its_snapshot() -> None:
    assert folders_by_point(VOLUME) == {DAILY.name: ("mail", "projects"), MANUAL.name: ("projects",)}
    assert folders_by_point(RestoreLocation(LocationKind.SHARE, "inbox", "fast", "mail/in")) == {DAILY.name: ("mail",)}


@pytest.mark.parametrize("state", [MOVING, with_holder(subvolume_report=SubvolumeReport(error="timed out"))])
def test_unknown_snapshots_are_not_reported_as_none(state) -> None:
    with pytest.raises(NasError):
        snapshot_points(state, VOLUME)


def test_only_the_holder_restores() -> None:
    spec = FileRestoreSpec(VOLUME, replace(BACKUP, volume="fast", node="node1"), ("",))
    assert on_target_holder(spec, HEALTHY, ["node1", "node2"], HEALTHY.shares).point.node == "node2"
    with pytest.raises(InvalidInput, match="node2 holds failover volume fast") as raised:
        on_target_holder(spec, HEALTHY, ["node1"], ())
    assert raised.value.hint.endswith("node1.")


def test_each_subvolume_with_replaced_files_gets_one_snapshot() -> None:
    state = with_holder(subvolume_report=REPORT)
    steps = subvolume_snapshot_steps(state, state.require_failover_volume("fast"), ["", "plain", "projects"])
    taken = [step.command.argv[-2:] for step in steps if "snapshot" in step.command.argv]
    assert taken == [("", "before-restore"), ("projects", "before-restore")]
