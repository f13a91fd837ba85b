"""The tab "What fills it"."""

from collections.abc import Iterator
from pathlib import Path
from unittest.mock import Mock

import pytest
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest
from pytestqt.qtbot import QtBot

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.usage import EntryKind, UsageEntry, UsageReport
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import SectionData
from nasclustergui.subsystems.gluster.usage import target
from nasclustergui.subsystems.gluster.usage.view import UsageSection
from nasclustergui.ui.jobs.runner import JobRunner
from tests.support import storage_scenes

GIB_BY_FOLDER = {"/": 900, "/films": 410, "/films/raw": 300, "/projects": 220, "/homes": 130, "/scans": 70, "/hr": 40}


@pytest.fixture
def section(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> Iterator[UsageSection]:
    total, *folders = (
        UsageEntry(EntryKind.FOLDER, name, size << 30, 37 * size) for name, size in GIB_BY_FOLDER.items()
    )
    report = UsageReport("data", total, wall_time() - 600, tuple(folders))
    monkeypatch.setattr(target, "scan_usage", Mock(side_effect=[report, ServiceDown("No brick.")]))
    jobs = JobRunner()
    shown = UsageSection(StorageContext("lab", jobs=jobs, pool=Mock()))
    qtbot.addWidget(shown)
    shown.set_section_data(SectionData(storage_scenes.pool(), storage_scenes.data()))
    shown.resize(1090, 400)
    shown.show()
    shown.select("/")
    qtbot.waitUntil(lambda: shown.browser.report is not None, timeout=60_000)
    yield shown
    jobs.close()


def names(section: UsageSection) -> list[str]:
    return [row.cells[0].text for row in section.tree.tree_model.visible_rows()]


def test_a_tile_opens_its_folder_and_the_way_leads_back(section: UsageSection, output: Path) -> None:
    assert section.grab().save(str(output / "usage.png"))
    areas = [area for _tile, area in section.browser.treemap.placed_tiles()]
    sizes = [area.width() * area.height() for area in areas]
    assert sizes[0] / sum(sizes) == pytest.approx(410 / 900)
    QTest.mouseClick(section.browser.treemap, Qt.MouseButton.LeftButton, pos=areas[0].center().toPoint())
    assert names(section) == ["raw", "Smaller files and folders"]
    section.browser.up_button.click()
    assert names(section)[:2] == ["films", "projects"]


def test_failed_scan_keeps_the_earlier_result_with_its_age(section: UsageSection, qtbot: QtBot) -> None:
    section.action_set.trigger("scan")
    qtbot.waitUntil(lambda: section.browser.stack.error is not None, timeout=60_000)
    assert names(section)[0] == "films"
    assert "ago" in section.browser.summary.text()
