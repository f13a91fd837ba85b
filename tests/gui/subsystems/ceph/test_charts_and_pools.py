"""The charts of the Health tab, and the groups and details of the Pools tab."""

from math import isnan, nan
from pathlib import Path
from types import SimpleNamespace

import pytest
from PySide6.QtCore import QSize
from pytestqt.qtbot import QtBot

from nasclustergui.core.i18n import set_language
from nasclustergui.core.job import Job
from nasclustergui.core.series import SeriesStore
from nasclustergui.subsystems.ceph.charts import cluster_charts
from nasclustergui.subsystems.ceph.page.health_charts import HealthCharts
from nasclustergui.ui.theme import manager as theme
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.gui.subsystems.ceph.test_page import SIZE, page_with
from tests.recorded.ceph_pools import with_service_pools
from tests.recorded.ceph_states import degraded, healthy, without_manager

START = 1_800_000_000.0
LAPTOP_SIZE = QSize(1126, 690)  # What a window of 1366 x 768 leaves for a page


def sampled_series() -> SeriesStore:
    store = SeriesStore()
    for index, state in enumerate([healthy()] * 30 + [without_manager()] * 8 + [degraded()] * 18):
        for chart in cluster_charts():
            for name, value in chart.values_of(state).items():
                store.append(name, chart.id, START + 5 * index, value)
    return store


@pytest.mark.extended
@pytest.mark.parametrize(("colours", "language"), [("light", "en"), ("dark", "de")])
def test_charts_leave_room_for_the_checks(qtbot: QtBot, output: Path, colours: str, language: str) -> None:
    set_language(language)
    theme.apply_theme(colours)
    page = page_with(degraded())
    page.set_cluster(None, sampled_series(), ())
    window = show_with_header(page, "Ceph", qtbot, LAPTOP_SIZE)
    save_screenshot(window, output / f"ceph-charts-{colours}.png")
    assert window.size() == LAPTOP_SIZE
    assert page.health.charts.isVisible()
    assert page.health.charts.recovery.value_text.startswith("121")
    assert page.health.tree.viewport().height() >= 3 * page.health.tree.sizeHintForRow(0)
    page.set_state(with_service_pools())
    page.run_action("ceph.pools:default.rgw.meta")
    page.run_action("ceph.pools:vms")
    save_screenshot(window, output / f"ceph-pool-groups-{colours}.png")


def test_unknown_value_is_not_shown_as_current(qtbot: QtBot) -> None:
    page = page_with(healthy())
    store = sampled_series()
    window = show_with_header(page, "Ceph", qtbot, SIZE)
    store.append("Ceph", "ceph.raw", START + 300, nan)
    page.set_cluster(None, store, ())
    assert window.isVisible()
    assert page.health.charts.capacity.value_text.startswith("Last seen")


def test_playback_fills_the_charts_up_to_its_position(qtbot: QtBot) -> None:
    past = [(START, healthy()), (START + 10, None), (START + 20, degraded())]
    manager = SimpleNamespace(state_recorder=SimpleNamespace(past_states=lambda _count, _step: past))

    def read(_owner, query, on_done, on_failed) -> Job:
        job = Job("history")
        on_done(query(manager, job))
        return job

    store = SeriesStore()
    store.append("Ceph", "ceph.recovery", START - 500, 1)  # From before a jump
    store.append("Ceph", "ceph.recovery", START + 25, 7)
    charts = HealthCharts(SimpleNamespace(read=read), is_recording=True)
    qtbot.addWidget(charts)
    charts.show_series(store)
    charts.show()
    values = charts.recovery.lines[0].series.values.tolist()
    assert [None if isnan(value) else value for value in values] == [0, None, 121_600, 7]


def test_pools_are_grouped_and_explained() -> None:
    page = page_with(with_service_pools())
    pools = page.pools
    assert page.run_action("ceph.pools:vms")
    assert pools.tree.tree_model.visible_row_count() == 3
    assert "rack2" in pools.details.values_by_name()["Placement"]
    assert "Delete…" not in [button.text() for button in pools.action_set.bar_buttons()]
    plans = []
    page.plan_proposed.connect(plans.append)
    assert page.run_action("ceph.pools.remove:default.rgw.buckets.index")
    assert [plan.title for plan in plans] == ["Delete pool default.rgw.buckets.index"]
    assert pools.details.values_by_name()["Contents"] == "Bucket indexes (zone default)"
    commands = []
    page.command_requested.connect(commands.append)
    assert not page.run_action("ceph.pools.remove:rgw:pools")
    assert page.run_action("ceph.pools.service:rgw:pools")
    assert commands == ["ceph.buckets"]
