"""How shares get previous versions within today's rights, and what `cluster upgrade` does for earlier ones."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.share.config.versions import checked_version_changes
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.volumes import VolumeMount
from nasclustergui.subsystems.share.smb.plans import plan_create_share, plan_edit_share
from nasclustergui.subsystems.share.smb.update_plans import plan_update_share
from nasclustergui.subsystems.share.smb.updates import with_outdated_settings
from nasclustergui.subsystems.share.storage.snapshot_plans import plan_close_snapshots
from nasclustergui.subsystems.share.users.plans import plan_edit_group, plan_edit_user
from nasclustergui.subsystems.share.versions.desired import version_service_needs
from tests.support.shares import MOUNT, NODES, OFFICE, share, with_nodes

INSTALLATION = "Install the service for previous versions"
TEAM = share("team", previous_versions=True)
SECOND_MOUNT = VolumeMount("files", "/srv/gluster/files.snapshots")


def office_with(changed: SmbShare, parameters: dict[str, str]) -> ShareState:
    return replace(OFFICE, shares=(replace(changed, parameters={**changed.parameters, **parameters}),))


def test_service_is_installed_where_it_does_not_run() -> None:
    state = with_nodes(OFFICE, "node2", serves_versions=False)
    steps = plan_create_share(state, ShareSpec("new", "files", "new", previous_versions=True), "lab").steps
    assert [step.node for step in steps if step.title == INSTALLATION] == ["node2"]
    stored = b"".join(step.file_change.new for step in steps if step.file_change)
    assert b"snapdir = /run/nascluster-versions/gluster/files/new/.snaps" in stored
    assert [need.node for need in version_service_needs(state)] == ["node2"]


def test_share_with_libgfapi_cannot_have_them() -> None:
    with pytest.raises(InvalidInput, match="libgfapi"):
        plan_edit_share(
            office_with(share("old"), {"vfs objects": "glusterfs"}), "old", {"previous_versions": True}, "lab"
        )


def test_share_of_an_earlier_release_gets_the_service_first() -> None:
    state = office_with(TEAM, {"shadow:snapdir": f"{SECOND_MOUNT.path}/team/.snaps"})
    state = with_outdated_settings(with_nodes(state, *NODES, serves_versions=False))
    steps = plan_update_share(state, "team", "lab").steps
    assert steps[0].title == INSTALLATION
    assert ("shadow:snapdir", TEAM.parameters["shadow:snapdir"]) in (step.command.argv[-2:] for step in steps)


def test_versions_that_were_set_up_by_hand_are_left_alone() -> None:
    (by_hand,) = office_with(TEAM, {"shadow:snapdir": ".snaps", "shadow:format": "%Y"}).shares
    assert checked_version_changes(by_hand) == {}


def test_second_mount_is_closed_even_if_no_share_uses_it() -> None:
    state = with_outdated_settings(with_nodes(replace(OFFICE, shares=()), "node3", mounts=(MOUNT, SECOND_MOUNT)))
    assert state.exposed_snapshot_volumes == ("files",)
    option, unmount = plan_close_snapshots(state, "files", "lab").steps
    assert option.command.argv[-2:] == ("features.uss", "off")
    assert (unmount.node, unmount.command.argv[-1]) == ("node3", "nascluster-mount@files.snapshots.service")


def test_leaving_a_group_ends_with_the_bins() -> None:
    for plan in (
        plan_edit_group(OFFICE, "sales", "lab", remove=("alice",)),
        plan_edit_user(OFFICE, "alice", "lab", leave=("sales",)),
    ):
        assert plan.steps[-1].command.argv[-1] == '{"users": ["alice"], "losing": ["alice"]}'
