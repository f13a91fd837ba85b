"""Load balancer traffic charts: how readings become series, and the pane below the table."""

import math
from collections.abc import Iterable
from dataclasses import replace
from unittest.mock import Mock

from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.history import MetricHistory
from nasclustergui.core.job import Job
from nasclustergui.core.series import Series
from nasclustergui.core.units import NBSP
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.page.page import BalancerPage
from nasclustergui.subsystems.balancer.page.statistics import COUNTERS, GAUGES, load_recorded_traffic, record_traffic
from tests.support import balancer_scenes as scenes


def record_history(states: Iterable[BalancerState | None]) -> MetricHistory:
    """Record one reading every two seconds."""
    history = MetricHistory(COUNTERS, GAUGES)
    for n, state in enumerate(states):
        record_traffic(history, 1000.0 + 2 * n, state)
    return history


def values(series: Series) -> list[float | None]:
    return [None if math.isnan(value) else round(value, 1) for value in series.values.tolist()]


def test_counters_are_charted_per_second() -> None:
    history = record_history([scenes.with_traffic(100), scenes.with_traffic(130, errors=3)])
    web = history.series("web-ui")
    assert web["requests"].times.tolist() == [1002.0]
    assert {name: values(series)[-1] for name, series in web.items()} == {
        "requests": 15,
        "failed": 3,
        "errors": 1.5,
        "bytes_in": 13_500,
        "bytes_out": 780_000,
        "sessions": 1214,
        "rate": scenes.web().rate,
        "response": 14,
    }
    record_traffic(history, 1004.0, scenes.with_traffic(150, errors=3))
    assert values(web["requests"]) == [15, 10]  # a series that is already displayed grows in place
    assert values(history.series("web-ui/node1")["response"]) == [12, 12, 12]
    assert values(history.series("")["sessions"]) == [1368] * 3


def test_failed_reading_leaves_gap() -> None:
    history = record_history(
        [scenes.with_traffic(100), scenes.with_traffic(110), None, scenes.with_traffic(130), scenes.with_traffic(140)]
    )
    assert values(history.series("web-ui")["requests"]) == [5, None, None, 5]
    assert values(history.series("web-ui")["sessions"]) == [1214, 1214, None, 1214, 1214]


def test_restart_or_changed_node_set_causes_no_spike() -> None:
    fewer = scenes.with_traffic(4000)
    fewer = replace(fewer, hosts=(*fewer.hosts[:2], replace(fewer.hosts[2], load=None)))
    history = record_history(
        [scenes.with_traffic(9000), scenes.with_traffic(10), scenes.with_traffic(20), fewer, scenes.with_traffic(9000)]
    )
    assert values(history.series("web-ui")["requests"]) == [5, None, None]


def test_idle_or_unloaded_balancer_has_no_values() -> None:
    history = record_history([scenes.with_traffic(1), scenes.with_traffic(2)])
    assert values(history.series("smb")["response"]) == []
    assert values(history.series("grafana")["sessions"]) == []
    assert values(history.series("gone")["sessions"]) == []


def test_pane_follows_table_selection(qtbot: QtBot) -> None:
    page = BalancerPage(scenes.PROFILE)
    qtbot.addWidget(page)
    page.resize(1200, 800)
    page.set_state(scenes.with_traffic(100))
    page.show()
    pane = page.traffic
    charts = pane.statistics.charts
    shown = {chart.title: chart.value_text for chart in charts}
    assert (shown["Sessions"], shown["Response time"]) == ("1,214", f"14{NBSP}ms")
    page.body.tree.select_key("web-ui/node2")
    assert [chart.value_text for chart in charts][1] == "42"
    assert pane.title.text() == "Traffic of web-ui/node2"
    pane.total_button.click()
    assert [chart.value_text for chart in charts][1] == "1,368"
    page.set_state(scenes.with_traffic(200), ServiceDown("nobody answers"))
    assert [chart.value_text for chart in charts][1].startswith("Last seen")


def test_sparkline_values_follow_their_object_and_keep_gaps() -> None:
    state = scenes.with_traffic(100)
    web, *others = state.balancers
    reordered = replace(state, balancers=(*others, replace(web, rate=7)))
    recent_rates = record_history([state, state, None, reordered]).recent_values_getter("rate", 3)
    first, gap, last = recent_rates("web-ui")
    assert (first, math.isnan(gap), last) == (web.rate, True, 7)
    assert recent_rates("gone") == ()


def test_recording_fills_history_up_to_playback_position() -> None:
    past = [(1000.0, scenes.with_traffic(100)), (1002.0, scenes.with_traffic(130))]
    history = load_recorded_traffic(Mock(**{"state_recorder.past_states.return_value": past}), Job("read"))
    assert history is not None
    assert values(history.series("web-ui")["requests"]) == [15]
    assert load_recorded_traffic(Mock(state_recorder=None), Job("read")) is None


def test_detail_page_shows_load_of_each_haproxy_node(qtbot: QtBot) -> None:
    page = BalancerPage(scenes.PROFILE)
    qtbot.addWidget(page)
    page.set_state(scenes.with_traffic(100))
    page.open_balancer("web-ui")
    assert page.detail is not None
    assert page.detail.hosts_card.values_by_name()["node2"].splitlines() == [
        "214 of 2,000 connections",
        "12 connections/s, 38 sessions/s",
        f"2.6.12, 97{NBSP}% idle, uptime 1{NBSP}h",
    ]
