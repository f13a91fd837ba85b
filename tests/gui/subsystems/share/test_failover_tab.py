"""The tab and the dialogs for failover volumes, fed with states."""

import json
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from PySide6.QtCore import QSize
from pytestqt.qtbot import QtBot

from nasclustergui.core.command import Result
from nasclustergui.core.errors import ServiceDown
from nasclustergui.subsystems.share.failover.dialogs import (
    CreateFailoverVolumeDialog,
    MoveFailoverVolumeDialog,
    RegisterVolumeNameDialog,
)
from nasclustergui.subsystems.share.page.page import SharesPage
from nasclustergui.subsystems.share.smb.connect_dialog import ConnectDialog
from nasclustergui.subsystems.share.smb.dialogs import CreateShareDialog
from nasclustergui.subsystems.share.usage.dialogs import UsageDialog
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.widgets.labels import Label
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.support.failover_states import (
    ADDRESS,
    DNS_NAME,
    GIVEN_UP,
    HEALTHY,
    IN_DOMAIN,
    PROJECTS,
    REFERRING,
    REGISTERED,
    facts,
)
from tests.support.shares import OFFICE, PROFILE

SIZE = QSize(1142, 560)


@pytest.fixture
def page(qtbot: QtBot) -> Iterator[SharesPage]:
    shown = SharesPage(PROFILE)
    shown.set_state(HEALTHY)
    window = show_with_header(shown, "Shares", qtbot, SIZE)
    yield shown
    window.close()


def cells(page: SharesPage) -> list[str]:
    assert page.run_action("share.failover:fast")
    return [cell.text for cell in page.tables["failover"].tree.current_row().cells]


def test_tab_shows_the_holder_and_the_space(page: SharesPage, output: Path) -> None:
    assert cells(page)[:4] == ["fast", "Healthy", "node2", ADDRESS]
    assert cells(page)[4].split() == ["20.0", "GiB", "of", "100.0", "GiB"]
    save_screenshot(page.window(), output / "failover-volumes.png")
    page.set_state(GIVEN_UP)
    assert cells(page)[1] == "Unavailable"
    page.set_state(HEALTHY, ServiceDown("No route."))
    assert cells(page)[1] == "Stale"


def test_new_volume_gets_the_address_of_the_others_and_no_more_than_fits(page: SharesPage, output: Path) -> None:
    dialog = CreateFailoverVolumeDialog(PROFILE, BackgroundReader(), page)
    dialog.name.setText("scans")
    dialog.volume_size.setText("1TB")
    dialog.show_facts(facts())
    assert (dialog.address.text(), dialog.plan) == (ADDRESS, None)
    dialog.volume_size.setText("200GB")
    dialog.show_facts(facts(OFFICE))
    assert dialog.plan.title == "Create failover volume scans"
    dialog.show()
    save_screenshot(dialog, output / "failover-volume-create.png")
    dialog.close()


def test_volume_that_has_failed_can_be_tried_again_where_it_is(page: SharesPage) -> None:
    dialog = MoveFailoverVolumeDialog(DialogContext(GIVEN_UP, PROFILE, page, BackgroundReader()), "fast")
    assert [dialog.target.itemText(index) for index in range(dialog.target.count())] == ["node1", "node3", "node2"]


def test_share_dialog_takes_the_volume_with_a_recycle_bin(page: SharesPage) -> None:
    dialog = CreateShareDialog(DialogContext(HEALTHY, PROFILE, page, BackgroundReader()), volume="fast")
    dialog.name.setText("scans")
    dialog.refresh()
    assert "/srv/failover/fast/scans" in dialog.plan.steps[0].title
    dialog.switches["recycle_bin"].setChecked(True)
    dialog.refresh()
    assert dialog.plan is not None


def test_volume_is_registered_and_clients_are_then_given_its_name(page: SharesPage, output: Path) -> None:
    dialog = RegisterVolumeNameDialog(DialogContext(IN_DOMAIN, PROFILE, page, BackgroundReader()), "fast")
    assert dialog.plan is None
    dialog.login_fields.password.setText("domain-password")
    dialog.refresh()
    assert dialog.plan.title == f"Register failover volume fast as {DNS_NAME}"
    connect = ConnectDialog(DialogContext(REGISTERED, PROFILE, page, BackgroundReader()), PROJECTS.name)
    assert connect.address.currentText() == DNS_NAME
    for shown, name in ((dialog, "register"), (connect, "connect")):
        shown.show()
        save_screenshot(shown, output / f"failover-volume-{name}.png")
        shown.close()


@pytest.mark.parametrize(
    ("found", "server", "hint"), [(("10.20.0.201",), "nas", "DFS"), ((), ADDRESS, "A record")], ids=("nas", "unknown")
)
def test_clients_are_given_the_name_once_it_has_resolved(
    page: SharesPage, qtbot: QtBot, output: Path, name_records: dict, found: tuple[str, ...], server: str, hint: str
) -> None:
    name_records["nas"] = found
    jobs = JobRunner()
    dialog = ConnectDialog(DialogContext(REFERRING, PROFILE, page, BackgroundReader(jobs, lambda: None)), PROJECTS.name)
    qtbot.waitUntil(lambda: any(hint in label.text() for label in dialog.address_field.findChildren(Label)))
    assert dialog.lines["Windows"].text() == rf"\\{server}\projects"
    assert dialog.address.findText(ADDRESS) >= 0
    dialog.show()
    save_screenshot(dialog, output / f"connect-{server}.png")
    dialog.close()


def test_usage_is_scanned_on_the_holder(qtbot: QtBot, output: Path) -> None:
    folders = [["/projects", 900 << 20, 70], ["/projects/plans", 600 << 20, 20], ["/projects/offers", 200 << 20, 40]]
    result = {"folders": folders, "files": [], "owners": [], "recycle_bins": []}
    result |= {"crowded_folders": [], "largest_omitted_folder": 0, "unreadable": 0}

    def stream(_command: object, handler: Any, _job: object) -> Result:
        handler.received(json.dumps(result).encode() + b"\n")
        return Result(0, "")

    manager = Mock(nodes={"node2": Mock(stream=stream)}, read=lambda _job: HEALTHY)
    with closing(JobRunner()) as jobs:
        context = DialogContext(HEALTHY, PROFILE, None, BackgroundReader(jobs, lambda: manager))
        dialog = UsageDialog(context, "fast", "projects", {})
        qtbot.addWidget(dialog)
        dialog.show()
        qtbot.waitUntil(lambda: dialog.browser.report is not None, timeout=60_000)
    rows = dialog.browser.tree.tree_model.visible_rows()
    assert [row.cells[0].text for row in rows] == ["plans", "offers", "Smaller files and folders"]
    assert dialog.scan_button.isEnabled()
    assert dialog.grab().save(str(output / "failover-usage.png"))
