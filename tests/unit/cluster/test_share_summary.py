"""What a share's page and `share summary` say, and what they refuse to say."""

from dataclasses import replace
from unittest.mock import Mock

import numpy as np
import pytest

from nasclustergui.cluster.file_server.access.columns import grant_columns
from nasclustergui.cluster.file_server.access.report import cluster_grants
from nasclustergui.cluster.file_server.protection.model import FolderFacts, ProtectionFacts
from nasclustergui.cluster.file_server.shares import read, texts
from nasclustergui.cluster.file_server.shares.model import CrowdedFolder, FolderScan, FolderSizes, SizeSource, Trends
from nasclustergui.cluster.file_server.shares.people import share_people
from nasclustergui.cluster.file_server.shares.protection import are_snapshots_known
from nasclustergui.cluster.file_server.shares.space import DAY, share_size, share_space, slow_folder
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.forecast import Trend
from nasclustergui.core.job import Job
from nasclustergui.core.units import NBSP
from nasclustergui.core.usage import EarlierScan, EntryKind, UsageEntry, UsageReport
from nasclustergui.machines.usage.history import keep_report
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.usage.quota_sizes import QuotaSize
from nasclustergui.subsystems.monitoring.parse import QuerySeries
from nasclustergui.subsystems.share.model.failover import SubvolumeQuota
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.volumes import PoolVolume
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.tables.columns import build_text_rows
from tests.support import failover_states, home_folder_states, subvolume_states
from tests.support.share_summaries import GIB, LOCATION, cluster_with, team_share
from tests.support.shares import DOMAIN_MEMBERS, NODES, OFFICE, with_mode, with_nodes

JOB = Job("read")
NO_SIZES = FolderSizes()
NO_TRENDS = Trends()


def space_texts(state: ClusterState, sizes: FolderSizes = NO_SIZES, trends: Trends = NO_TRENDS) -> dict[str, str]:
    shares = state.state_of(SHARE)
    space = share_space(state, shares, shares.shares[0], sizes, trends)
    return {name: value.replace(NBSP, " ") for name, value, _state in texts.space_lines(space)}


def steady(bytes_per_day: float, days: float) -> Trend:
    rate = bytes_per_day / DAY
    return Trend(0.9 * rate, rate, 1.1 * rate, history=days * DAY)


def keep_scan(state: ClusterState, directory: str, size: int, at: float, **fields: object) -> None:
    report = UsageReport("data", UsageEntry(EntryKind.FOLDER, directory, size, 1), at, **fields)
    keep_report(state.state_of(GLUSTER).volume("data").uuid, report, JOB)


def read_sizes(state: ClusterState) -> FolderSizes:
    return read.read_folder_sizes(Mock(), state, state.state_of(SHARE).shares, JOB)


def test_size_that_nothing_has_measured_is_unknown() -> None:
    shown = space_texts(cluster_with(team_share()))
    assert (shown["Used"], shown["Growth"]) == ("Unknown until it is scanned", "Too little history")
    assert "Forecast" not in shown


def test_limit_is_counted_and_bounds_the_free_space() -> None:
    shown = space_texts(cluster_with(team_share(used=3 * GIB, size_limit=10 * GIB)))
    assert (shown["Used"], shown["Free"]) == ("3.0 GiB of 10.0 GiB", "7.0 GiB")


def test_old_scan_does_not_tell_what_a_limit_leaves() -> None:
    sizes = FolderSizes({LOCATION: FolderScan(GIB, scanned_at=1e9)})
    shown = space_texts(cluster_with(team_share(size_limit=10 * GIB)), sizes)
    assert shown["Used"].startswith("1.0 GiB of 10.0 GiB, scanned 2001-09")
    assert shown["Free"] == "Unknown"


def test_volume_that_cannot_be_read_has_no_free_space_to_show() -> None:
    shown = space_texts(cluster_with(team_share(), gluster=ServiceDown("No route.")))
    assert shown["Free"] == "Unknown"


def test_quota_of_the_volume_comes_before_a_scan() -> None:
    state = team_share()
    sizes = FolderSizes({LOCATION: FolderScan(GIB, scanned_at=1e9)}, {LOCATION: QuotaSize(2 * GIB, limit=0)})
    size = share_size(state, state.shares[0], sizes)
    assert (size.used, size.limit, size.source) == (2 * GIB, None, SizeSource.QUOTA)


@pytest.mark.parametrize(
    ("directory", "quota", "used"),
    [
        ("projects", SubvolumeQuota(0, GIB), GIB),
        ("projects", SubvolumeQuota(0, GIB, is_enforced=False), None),
        ("projects", None, None),
        ("projects/plans", SubvolumeQuota(0, GIB), None),
    ],
)
def test_subvolume_counts_only_for_its_own_share(
    directory: str, quota: SubvolumeQuota | None, used: int | None
) -> None:
    state = subvolume_states.with_reports(subvolume_states.holder_report(quota=quota))
    assert share_size(state, replace(failover_states.PROJECTS, directory=directory), NO_SIZES).used == used


def test_forecast_names_whichever_of_limit_and_volume_is_full_first() -> None:
    state = cluster_with(team_share(used=3 * GIB, size_limit=10 * GIB))
    trends = Trends({"team": steady(GIB, days=20)})
    shown = space_texts(state, trends=trends)
    assert shown["Growth"].startswith("1.0 GiB a day over 20 d")
    assert shown["Forecast"] == "full in about 7 days (6 to 8)"
    shown = space_texts(state, trends=replace(trends, volumes={"data": steady(2**50, days=20)}))
    assert shown["Forecast"].startswith("Whole volume: full in")


def test_short_history_gives_neither_a_daily_rate_nor_a_distant_forecast() -> None:
    state = cluster_with(team_share(used=3 * GIB, size_limit=10 * GIB))
    shown = space_texts(state, trends=Trends({"team": steady(0.75 * GIB, days=0.25)}))
    assert shown["Growth"].startswith("32.0 MiB an hour over 6 h")
    assert shown["Forecast"] == "Too little history"


def test_two_scans_a_day_apart_give_growth_but_no_forecast() -> None:
    state = cluster_with(team_share())
    keep_scan(state, "/shares/team", GIB, at=1e9)
    keep_scan(state, "/shares/team", 2 * GIB, at=1e9 + 3600)
    assert space_texts(state, read_sizes(state))["Growth"] == "Too little history"
    keep_scan(state, "/shares/team", 4 * GIB, at=1e9 + 3600 + 2 * DAY)
    sizes = read_sizes(state)
    assert sizes.scans[LOCATION].earlier == EarlierScan(1e9 + 3600, 2 * GIB)
    shown = space_texts(state, sizes)
    assert (shown["Growth"][:22], shown["Forecast"]) == ("1.0 GiB a day over 2 d", "Too little history")


def test_newer_scan_of_the_whole_volume_gives_the_size_and_the_slow_folder() -> None:
    state = cluster_with(team_share())
    keep_scan(state, "/shares/team", GIB, at=1e9)
    folders = (UsageEntry(EntryKind.FOLDER, "/shares/team", 5 * GIB, 900),)
    crowded = {"/shares/team2": 9000, "/shares/team/scans": 800}
    keep_scan(state, "/", 9 * GIB, at=2e9, folders=folders, crowded_folders=crowded, unreadable_count=1)
    sizes = read_sizes(state)
    assert space_texts(state, sizes)["Used"].startswith("about 5.0 GiB, scanned")
    assert slow_folder(state.state_of(SHARE).shares[0], sizes) == CrowdedFolder("/scans", 800)


@pytest.mark.parametrize("has_prometheus", [True, False])
def test_growth_of_a_volume_comes_from_prometheus_or_else_from_recordings(has_prometheus: bool) -> None:
    state = cluster_with(team_share())
    state = replace(state, states_by_subsystem={**state.states_by_subsystem, "monitoring": Mock(has_prometheus=True)})
    total = state.state_of(GLUSTER).volume("data").usable_bytes
    days = np.arange(30.0)
    times = wall_time() - 30 * DAY + days * DAY
    monitoring = Mock()
    monitoring.history.load.return_value = {"data": (times, days)}  # One percent a day
    monitoring.query_range.return_value = [QuerySeries({"volume": "data"}, times, days * GIB)]
    monitoring.query_range.side_effect = None if has_prometheus else ServiceDown("No route.")
    session = Mock(require_manager=lambda _subsystem: monitoring)
    trend = read.read_trends(session, state, state.state_of(SHARE).shares, JOB).volumes["data"]
    assert trend.likely * DAY == pytest.approx(GIB if has_prometheus else total / 100)


def test_fullest_home_folder_is_named() -> None:
    def fullest(state: ShareState) -> str:
        return texts.home_folder_lines(state, home_folder_states.HOME)[-1][1].replace(NBSP, " ")

    assert fullest(home_folder_states.HEALTHY) == "alice: 256.0 MiB of 1.0 GiB"
    assert fullest(home_folder_states.UNREADABLE) == "Unknown"


def test_snapshots_that_were_not_read_are_unknown() -> None:
    state = cluster_with(team_share())
    team = state.state_of(SHARE).shares[0]
    pool = state.state_of(GLUSTER)
    pool = replace(pool, volumes=(replace(pool.volume("data"), snapshot_count=2),))
    state = replace(state, states_by_subsystem={**state.states_by_subsystem, "gluster": pool})
    folders = {LOCATION: FolderFacts(since=0.0)}
    assert are_snapshots_known(state, team, ProtectionFacts(snapshots=(), folders=folders))
    assert not are_snapshots_known(state, team, ProtectionFacts(folders=folders, error="glusterd is busy"))
    projects = failover_states.PROJECTS
    assert are_snapshots_known(cluster_with(subvolume_states.HEALTHY), projects, ProtectionFacts())
    assert not are_snapshots_known(cluster_with(failover_states.HOLDER_UNREAD), projects, ProtectionFacts())


def test_people_are_listed_by_what_share_and_folder_leave_them() -> None:
    sales = OFFICE.require_share("sales")

    def people_of(state: ShareState, mode: int) -> tuple[tuple[str, ...], ...]:
        current = with_mode(sales, mode)
        people = share_people(replace(state, shares=(current,)), current)
        return people.writers, people.readers, people.refused

    assert people_of(OFFICE, 0o2770) == (("alice",), ("bob",), ())
    assert people_of(OFFICE, 0o700) == ((), (), ("alice", "bob"))
    assert people_of(DOMAIN_MEMBERS, 0o2770) == (("@sales",), ("bob",), ())
    assert share_people(OFFICE, sales).unchecked == ("the folder's permissions",)


def test_unreadable_accounts_and_sessions_are_not_shown_as_nobody() -> None:
    state = with_nodes(OFFICE, *NODES, accounts_error="timed out", sessions_error="timed out")
    sales = state.require_share("sales")
    lines = [*texts.people_lines(sales, share_people(state, sales)), *texts.open_file_lines(state, sales)]
    assert [name for name, _value, _state in lines] == ["Open to", "Not checked", "Unknown"]


def test_access_names_the_nodes_that_may_mount_a_volume() -> None:
    volume = PoolVolume("files", access_options={"auth.allow": "10.20.0.11,10.20.0.99"})
    grants = cluster_grants(cluster_with(with_nodes(OFFICE, *NODES, volumes=(volume,))))
    rows = build_text_rows(grant_columns(by_person=True), grants)
    mounting = {row[0] for row in rows if row[1:3] == ("SMB share sales", "GlusterFS volume files")}
    assert mounting == {"Node node1 (10.20.0.11)", "Anyone at 10.20.0.99"}
