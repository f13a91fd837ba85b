"""What shares need outside Samba is checked, and named as the cause."""

from dataclasses import replace
from typing import Any
from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.gluster.quota.model import UNCOUNTED_LIMIT, DirectoryQuota, VolumeQuota
from nasclustergui.subsystems.gluster.quota.plans import QuotaTarget, plan_limit
from nasclustergui.subsystems.gluster.quota.read import omits_shards
from nasclustergui.subsystems.gluster.quota.text import status_label, worst_problem
from nasclustergui.subsystems.share.announcements.model import AnnouncerFacts
from nasclustergui.subsystems.share.availability import takeover_fault
from nasclustergui.subsystems.share.domain.health import name_service_problems
from nasclustergui.subsystems.share.domain.status import require_working_membership
from nasclustergui.subsystems.share.model.changes import ChangeCollector
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.parse.config import parse_journal_filter
from nasclustergui.subsystems.share.server.plans import plan_change_smb_server
from nasclustergui.subsystems.share.size_limits.usage import used_bytes
from nasclustergui.subsystems.share.smb.plans import plan_create_share, plan_edit_share
from tests.plans.gluster import DATA, POOL
from tests.support.shares import ANNOUNCED, DOMAIN_MEMBERS, NODES, SHARDED, WITHOUT_NAME_SERVICE, with_nodes

FILTERED_AND_SHARDED = with_nodes(
    SHARDED, "node2", journal_filter="Storage=none", change_collector=ChangeCollector(can_be_configured=False)
)


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({"Storage": "auto", "MaxLevelStore": "notice", "LogLevelMax": "-1"}, ""),
        ({"MaxLevelStore": "warning"}, "MaxLevelStore=warning"),
        ({"LogLevelMax": "4"}, "LogLevelMax=4"),
        ({"Storage": "none"}, "Storage=none"),
    ],
)
def test_journal_filter(settings: dict[str, str], expected: str) -> None:
    assert parse_journal_filter(settings) == expected


@pytest.mark.parametrize(
    ("setting", "cause"), [({"audit": True}, "Storage=none"), ({"size_limit": 2**30}, "first shard")]
)
def test_setting_that_would_not_work_is_refused(setting: dict[str, Any], cause: str) -> None:
    with pytest.raises(InvalidInput, match=cause):
        plan_create_share(FILTERED_AND_SHARDED, ShareSpec("art", "files", "art", **setting), "office")


def test_only_a_new_problem_blocks_an_edit() -> None:
    assert plan_edit_share(FILTERED_AND_SHARDED, "team", {"comment": "Team"}, "office").steps
    with pytest.raises(InvalidInput, match="Storage=none"):
        plan_edit_share(FILTERED_AND_SHARDED, "team", {"audit": True}, "office")


def test_usage_on_a_sharded_volume_is_unknown() -> None:
    assert used_bytes(SHARDED, SHARDED.shares[0]) is None


@pytest.mark.parametrize(("path", "warns"), [("/team", True), ("/", False)])
def test_directory_quota_warns_of_sharding(path: str, warns: bool) -> None:
    volume = replace(DATA, options={"features.quota": "on", "features.shard": "enable"})
    limit = replace(UNCOUNTED_LIMIT, hard=100, used=1, available=99)
    directory = DirectoryQuota(path, limit, is_undercounted=omits_shards(volume, path))
    quota = VolumeQuota(enabled=True, limits=(directory,))
    plan = plan_limit(QuotaTarget(volume, quota, POOL, "office"), path, "1GB")
    assert any("first shard" in consequence.text for consequence in plan.consequences) is warns
    assert bool(worst_problem(quota)) is warns
    assert status_label(directory)[1] == ("Unknown" if warns else "Within limit")


def test_announcing_again_stops_a_nodes_own_services() -> None:
    state = with_nodes(ANNOUNCED, "node2", own_announcers=("wsdd2",))
    plan = plan_change_smb_server(state, AnnouncerFacts(NODES), "office", announce=True)
    assert [step.node for step in plan.steps if "wsdd2.service" in step.command.argv] == ["node2"]


def test_missing_name_service_rules_out_takeovers_and_lookups() -> None:
    state = WITHOUT_NAME_SERVICE
    assert "nsswitch" in takeover_fault(state, state.public_addresses[0], state.nodes[1])
    with pytest.raises(InvalidInput, match="nsswitch"):
        require_working_membership(Mock(), state.nodes[1], Mock())


def test_member_with_local_accounts_needs_no_name_service() -> None:
    assert not list(name_service_problems(with_nodes(DOMAIN_MEMBERS, "node2", lacks_domain_name_service=True)))
