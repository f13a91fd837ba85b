"""The limit per user, and what users see of shares."""

from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.cluster.full_shares import without_home_quotas
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Plan
from nasclustergui.core.share_volume import FailoverShareVolume, GlusterShareVolume
from nasclustergui.subsystems.share.config.parameters import edited_parameters, share_spec
from nasclustergui.subsystems.share.file_import.validation import find_destination
from nasclustergui.subsystems.share.health import problems
from nasclustergui.subsystems.share.home_folders.read import parse_reports
from nasclustergui.subsystems.share.home_folders.usage import home_folders_of, home_usage_text
from nasclustergui.subsystems.share.model.failover import SubvolumeReport
from nasclustergui.subsystems.share.model.share_spec import SharePurpose
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.usage import HomeFolder
from nasclustergui.subsystems.share.smb.plans import plan_create_share, plan_edit_share
from nasclustergui.subsystems.share.smb.presets import preset_spec
from nasclustergui.subsystems.share.storage.conversion import convert_share
from nasclustergui.subsystems.share.subvolumes.health import nodes_without_maintenance
from nasclustergui.subsystems.share.users.plans import plan_delete_user
from tests.support import failover_states, subvolume_states
from tests.support.home_folder_states import (
    ALICE,
    HEALTHY,
    HOME,
    LIMIT,
    QUOTAS,
    SETTINGS,
    TROUBLES,
    UNENFORCED,
    UNREADABLE,
    on_failover_volume,
    with_folders,
)
from tests.support.shares import NODE_DOWN, NODES, OFFICE, share


def create(state: ShareState = OFFICE, volume: str = "files", **changes: Any) -> Plan:
    spec = replace(preset_spec(state, SharePurpose.HOMES, name="home", volume=volume), **changes)
    return plan_create_share(state, spec, "lab", QUOTAS)


def edit(state: ShareState, **changes: Any) -> Plan:
    return plan_edit_share(state, "home", changes, "lab", QUOTAS)


def position(plan: Plan, title: str) -> int:
    (index,) = (index for index, step in enumerate(plan.steps) if step.title.startswith(title))
    return index


def warnings(plan: Plan) -> str:
    return " ".join(f"{each.title}. {each.text}" for each in plan.consequences if each.severity is Severity.WARN)


def test_nodes_are_ready_before_the_share_exists() -> None:
    plan = create(user_limit=LIMIT, size_limit=10 * LIMIT)
    stored = next(index for index, step in enumerate(plan.steps) if "read only = no" in step.command.argv)
    installing = [step.node for step in plan.steps[:stored] if step.title == "Install the program for limits per user"]
    assert installing == list(NODES)
    assert position(plan, "Enable quotas") < position(plan, "Set soft-timeout") < stored < position(plan, "Limit each")
    assert any("10 users can fill the share" in each.text for each in plan.consequences)


@pytest.mark.parametrize("user_limit", [0, LIMIT, 2 * LIMIT])
def test_warning_if_one_user_can_block_the_others(user_limit: int) -> None:
    assert "One user can fill the share" in warnings(create(size_limit=LIMIT, user_limit=user_limit))


def test_first_limit_needs_every_node_and_a_change_does_not() -> None:
    with pytest.raises(InvalidInput, match="must reach all CTDB nodes"):
        create(NODE_DOWN, user_limit=LIMIT)
    plan = edit(with_folders(ALICE, state=NODE_DOWN), user_limit=LIMIT // 8)
    assert "can no longer save: alice" in warnings(plan)


def test_same_limit_is_applied_again_only_where_it_may_be_missing() -> None:
    with pytest.raises(AlreadyInEffect):
        edit(HEALTHY, user_limit=LIMIT)
    for state in (UNENFORCED, UNREADABLE):
        assert edit(state, user_limit=LIMIT).steps[-1].title.startswith("Limit each folder")


@pytest.mark.parametrize("recycle_bin", [False, True])
def test_limit_gives_the_same_share_whenever_it_is_changed(recycle_bin: bool) -> None:
    settings = SETTINGS | {"recycle_bin": recycle_bin, "flat_recycle_bin": recycle_bin}
    limited = share("home", **settings)
    plain = share("home", **settings | {"user_limit": 0})
    assert "nascluster-homes connect" in limited.parameters["root preexec"]
    assert edited_parameters(plain, share_spec(limited)) == limited.parameters
    assert edited_parameters(limited, share_spec(plain)) == plain.parameters


def test_limit_moves_to_the_other_kind_of_volume_and_back() -> None:
    moved = convert_share(HOME, FailoverShareVolume("fast"), failover_states.PATH)
    assert share_spec(moved).user_limit == LIMIT
    assert "dfree command" in moved.parameters
    assert "connect" in moved.parameters["root preexec"]
    assert convert_share(moved, GlusterShareVolume("files"), "/srv/gluster/files").parameters == HOME.parameters


@pytest.mark.parametrize(
    ("volume", "changes", "message"),
    [
        ("files", {"purpose": SharePurpose.TEAM}, "private directories"),
        ("fast", {"size_limit": 10 * LIMIT}, "would not count the home folders"),
        ("fast", {"directory": "projects/home"}, "top of the volume"),
    ],
)
def test_refusals(volume: str, changes: dict[str, Any], message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        create(failover_states.HEALTHY, volume, user_limit=LIMIT, **changes)


def test_nothing_that_renames_between_subvolumes_is_set_up() -> None:
    state = on_failover_volume()
    spec = replace(preset_spec(state, SharePurpose.TEAM, name="all", volume="fast"), directory="home", recycle_bin=True)
    with pytest.raises(InvalidInput, match="not reach its recycle bin"):
        plan_create_share(state, spec, "lab")
    with pytest.raises(InvalidInput, match="cannot be imported"):
        find_destination(state, "home", "node2")


def test_size_limit_follows_the_conversion_of_the_subvolumes() -> None:
    plan = edit(on_failover_volume(), user_limit=0, size_limit=10 * LIMIT)
    assert position(plan, "Remove the limits of the folders") < position(plan, "Limit /srv/failover/fast/home")
    assert "Users are disconnected" in warnings(plan)


def test_program_whose_snapshots_would_lack_the_home_folders_is_reported() -> None:
    state = subvolume_states.with_reports(subvolume_states.holder_report(), SubvolumeReport(program_version=1))
    assert nodes_without_maintenance(state) == []
    with_homes = replace(state, shares=(*state.shares, on_failover_volume().require_share("home")))
    assert nodes_without_maintenance(with_homes) == ["node3"]


@pytest.mark.parametrize("title", TROUBLES)
def test_problems(title: str) -> None:
    assert title in [problem.title for problem in problems(TROUBLES[title])]
    assert problems(HEALTHY) == ()


def test_reached_quota_is_reported_once_and_by_the_users_name() -> None:
    (full,) = problems(TROUBLES["The home folder of bob in share home is full"])
    bobs, others = (replace(full, key=f"gluster/files/quota/home/{folder}") for folder in ("bob", "bob/scans"))
    assert without_home_quotas([bobs, others, full], [HOME]) == [others, full]


def test_usage_is_never_made_up() -> None:
    def texts(state: ShareState, user: str) -> list[str]:
        return [home_usage_text(home).replace("\xa0", " ") for home in home_folders_of(state, user)]

    assert texts(HEALTHY, "Alice")[0].startswith("256")
    assert texts(HEALTHY, "bob") == []
    assert texts(UNENFORCED, "bob")[0].endswith("not enforced")
    assert texts(UNREADABLE, "alice")[0].endswith("usage unknown")


def test_report_is_parsed() -> None:
    output = '{"/srv/gluster/files/home": {"folders": {"AD\\\\dora": [5, 2], "new": [0, null]}, "error": "busy"}}'
    (report,) = parse_reports(output, [HOME])
    assert (report.folders, report.error) == ((HomeFolder("AD\\dora", 5, 2), HomeFolder("new")), "busy")


@pytest.mark.parametrize(
    ("setting", "parameter", "value"),
    [
        ("hidden", "browseable", "no"),
        ("hide_from_others", "access based share enum", "yes"),
        ("hide_unreadable", "hide unreadable", "yes"),
    ],
)
def test_visibility_overrides_the_global_section(setting: str, parameter: str, value: str) -> None:
    plain = share("team")
    changed = share("team", **{setting: True})
    assert changed.parameters == {**plain.parameters, parameter: value}
    assert edited_parameters(changed, share_spec(plain)) == plain.parameters
    inheriting = replace(plain, inherited_parameters={parameter: value.title()})
    assert getattr(share_spec(inheriting), setting)
    assert edited_parameters(inheriting, share_spec(plain))[parameter] != value


def test_home_folder_is_handed_over_only_if_it_fits_and_then_loses_its_quota() -> None:
    def plan(used: int) -> Plan:
        return plan_delete_user(with_folders(ALICE, HomeFolder("bob", LIMIT, used)), "bob", "lab", new_owner="alice")

    assert ("remove", "/home/alice/bob") in [step.command.argv[-2:] for step in plan(LIMIT // 2).steps]
    with pytest.raises(InvalidInput, match="alice has only 768"):
        plan(LIMIT - 1000)
