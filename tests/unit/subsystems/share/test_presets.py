"""Presets, their settings and size limits."""

from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.subsystems.gluster.quota.model import VolumeQuota
from nasclustergui.subsystems.gluster.quota.plans import QuotaTarget
from nasclustergui.subsystems.share.announcements.model import ANNOUNCE_PARAMETER, AnnouncerFacts
from nasclustergui.subsystems.share.config.parameters import edited_parameters, new_parameters, share_spec
from nasclustergui.subsystems.share.config.validation import parse_size_limit
from nasclustergui.subsystems.share.model.share_spec import SharePurpose, ShareSpec
from nasclustergui.subsystems.share.model.usage import ShareUsage
from nasclustergui.subsystems.share.server.plans import plan_change_smb_server
from nasclustergui.subsystems.share.smb.plans import plan_create_share, plan_edit_share
from nasclustergui.subsystems.share.smb.presets import preset_spec
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.plans.gluster import DATA, POOL
from tests.support.shares import BUDGET, MOUNT, NODE, NODES, OFFICE, SIZE_LIMITED, share, with_nodes

GIB = 2**30
QUOTAS = QuotaTarget(replace(DATA, name="files"), VolumeQuota(enabled=False), POOL, "lab")


def test_macos_support_is_the_default_unless_another_share_lacks_it() -> None:
    assert preset_spec(replace(OFFICE, shares=()), SharePurpose.TEAM).macos
    assert preset_spec(replace(OFFICE, shares=(share("art", macos=True),)), SharePurpose.TEAM).macos
    assert not preset_spec(OFFICE, SharePurpose.TEAM).macos


@pytest.mark.parametrize("setting", ["macos", "audit", "require_encryption", "recycle_bin"])
def test_setting_gives_the_same_share_whenever_it_is_changed(setting: str) -> None:
    settings = dict.fromkeys(("macos", "audit", "require_encryption", "recycle_bin"), True)
    complete = share("art", **settings)
    without = share("art", **settings | {setting: False})
    assert complete.vfs_modules == ["full_audit", "fruit", "streams_xattr", "recycle", "glusterfs_fuse"]
    assert edited_parameters(without, share_spec(complete)) == complete.parameters
    assert edited_parameters(complete, share_spec(without)) == without.parameters


def test_modules_that_were_configured_by_hand_are_kept() -> None:
    spec = ShareSpec("art", "files", "art")
    own = replace(
        share("art"), parameters=new_parameters(spec, MOUNT.path, {"vfs objects": "full_audit streams_xattr"})
    )
    edited = edited_parameters(own, replace(spec, recycle_bin=True))
    assert edited["vfs objects"] == "recycle full_audit streams_xattr glusterfs_fuse"
    with pytest.raises(InvalidInput, match="its own full_audit"):
        plan_edit_share(replace(OFFICE, shares=(own,)), "art", {"audit": True}, "lab")


@pytest.mark.parametrize(
    ("purpose", "changes", "message"),
    [
        ("windows", {}, "Name an administrator"),
        ("time-machine", {}, "Enter a size limit"),
        ("time-machine", {"size_limit": GIB, "recycle_bin": True}, "cannot free space"),
        ("homes", {"directory": "bob's"}, "contains"),
        ("homes", {"directory": "/"}, "directory of its own"),
        ("homes", {"previous_versions": True}, "previous versions"),
        ("homes", {"guest": True}, "Guests"),
        ("team", {"guest": True, "require_encryption": True}, "Guests"),
        ("team", {"directory": "/", "size_limit": GIB}, "whole volume"),
    ],
)
def test_refusals(purpose: str, changes: dict[str, Any], message: str) -> None:
    spec = replace(preset_spec(OFFICE, SharePurpose(purpose), name="new", volume="files"), **changes)
    with pytest.raises(InvalidInput, match=message):
        plan_create_share(OFFICE, spec, "lab", QUOTAS)


@pytest.mark.parametrize("text", ["500", "-1GB", "much", "nan"])
def test_invalid_size(text: str) -> None:
    with pytest.raises(InvalidInput):
        parse_size_limit(text)


def test_open_files_of_all_users_belong_to_the_home_share() -> None:
    homes = share("home", purpose=SharePurpose.HOMES, common_group=False)
    assert replace(BUDGET, share_path=f"{MOUNT.path}/home/alice").is_in(homes)
    assert not BUDGET.is_in(homes)


def test_limit_is_in_force_before_the_share_exists() -> None:
    plan = plan_create_share(OFFICE, ShareSpec("new", "files", "new", size_limit=GIB), "lab", QUOTAS)
    verbs = [step.title.split()[0] for step in plan.steps]
    assert verbs == ["Prepare", *["Install", "Enable"] * 3, "Keep", "Enable", "Limit", "Store"]
    assert "gluster/files/settings" in plan.locked_resources


def test_usage_feeds_the_chart_from_which_the_overview_forecasts() -> None:
    state = replace(SIZE_LIMITED, usage=(ShareUsage("team", used=GIB // 2, total=GIB),))
    (capacity,) = SHARE.capacities(state)
    chart = SHARE.charts()["Shares"][0]
    assert (chart.id, chart.values_of(state)) == (capacity.usage_chart_id, {capacity.name: 50})
    assert not SHARE.problems(state, unreachable=())
    assert not list(SHARE.capacities(OFFICE))


def test_announcements_are_repaired_only_where_they_fail() -> None:
    state = with_nodes(OFFICE, *NODES, global_parameters={**NODE.global_parameters, ANNOUNCE_PARAMETER: "yes"})
    plan = plan_change_smb_server(state, AnnouncerFacts(NODES[:2]), "lab", announce=True)
    assert {step.node for step in plan.steps[1:]} == {"node3"}
    with pytest.raises(AlreadyInEffect):
        plan_change_smb_server(state, AnnouncerFacts(NODES), "lab", announce=True)
