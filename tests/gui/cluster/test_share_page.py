"""The page of a share, and the size and protection in the list of shares."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from PySide6.QtCore import QSize
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.file_server.protection.model import FolderFacts, ProtectionFacts
from nasclustergui.cluster.file_server.shares import cards, read, source
from nasclustergui.cluster.file_server.shares.model import CrowdedFolder, FolderScan, FolderSizes, Trends
from nasclustergui.cluster.file_server.shares.page import add_share_summaries
from nasclustergui.cluster.file_server.shares.space import DAY
from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.forecast import Trend
from nasclustergui.core.objects import smb_share_path
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.share.model.changes import Change, ChangeKind, ChangeList
from nasclustergui.subsystems.share.model.imports import ImportStatus, UnfinishedImport
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.page.page import SharesPage
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.status_feed import StatusFeed
from tests.bench.share_pages import generate_office, with_activity
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.support import backup_jobs
from tests.support.object_faults import verdict_of, with_probes
from tests.support.share_summaries import GIB, LOCATION, cluster_with, team_share
from tests.support.shares import LOGGED, OFFICE, PROFILE, with_nodes

LIMITED = team_share(used=9 * GIB, size_limit=10 * GIB)
FACTS = ProtectionFacts(folders={LOCATION: FolderFacts(since=0.0)})
SIZES = FolderSizes({LOCATION: FolderScan(GIB, 1.79e9, fullest_folder=CrowdedFolder("/scans", 12_000))})
RATE = 0.2 * GIB / DAY
DELETION = Change("node1", 1, 1.79e9, 1.79e9, "bob", "10.20.0.57", ChangeKind.DELETED, "offers", item_count=41)


class Shares:
    """The Shares page with what the window adds to it. The readers are mocks."""

    def __init__(self, jobs: JobRunner, qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
        self.read_sizes = Mock(return_value=SIZES)
        self.read_facts = Mock(return_value=FACTS)
        trends = Trends({"team": Trend(0.9 * RATE, RATE, 1.1 * RATE, 20 * DAY)})
        monkeypatch.setattr(source, "read_folder_sizes", self.read_sizes)
        monkeypatch.setattr(source, "read_protection_facts", self.read_facts)
        monkeypatch.setattr(source, "read_trends", Mock(return_value=trends))
        self.page = SharesPage(PROFILE, BackgroundReader(jobs, Mock))
        self.table = self.page.shares
        self.source = add_share_summaries(self.page, Mock(profile=PROFILE), jobs)
        self.window = show_with_header(self.page, "Shares", qtbot, QSize(1142, 720))
        self.feed = StatusFeed(self.window)
        self.commands: list[str] = []
        self.page.command_requested.connect(self.commands.append)
        self.settle = lambda: qtbot.waitUntil(lambda: not jobs._tasks)

    def poll(self, state: ShareState, **errors: NasError) -> None:
        self.source.set_state(cluster_with(state, **errors))
        self.page.set_state(state, errors.get("share"))
        self.settle()

    def open(self, name: str) -> None:
        assert self.table.row_details.open(name)
        self.settle()

    def card(self, kind: type[cards.ShareCard]) -> cards.ShareCard:
        return next(card for card in self.table.row_details.pages[-1].cards if isinstance(card, kind))


@pytest.fixture
def shares(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> Iterator[Shares]:
    jobs = JobRunner()
    shown = Shares(jobs, qtbot, monkeypatch)
    yield shown
    shown.window.close()
    jobs.close()


def test_list_and_page_show_size_forecast_and_protection(shares: Shares, output: Path) -> None:
    shares.poll(LIMITED)
    _name, _status, size, protection, *_rest = shares.table.tree.current_row().cells
    assert (size.text, protection.text) == (f"{format_size(9 * GIB)} of {format_size(10 * GIB)}", "Restore proven")
    shares.open("team")
    assert shares.card(cards.SpaceCard).values_by_name()["Forecast"] == "full in about 5 days (4 to 6)"
    assert shares.card(cards.LargeFoldersCard).values_by_name() == {"Slow folder": "/scans has 12,000 files"}
    save_screenshot(shares.window, output / "share-page.png")


def test_list_and_page_say_while_an_import_is_unfinished(shares: Shares, output: Path) -> None:
    imports = (UnfinishedImport("team", ImportStatus.NOTHING_COPIED),)
    shares.poll(with_nodes(LIMITED, "node2", unfinished_imports=imports))
    assert shares.table.tree.current_row().cells[1].text == "Import: nothing copied yet"
    save_screenshot(shares.window, output / "share-list-importing.png")
    shares.open("team")
    card = shares.card(cards.ImportCard)
    assert card.values_by_name() == {"Status": "Import: nothing copied yet"}
    save_screenshot(shares.window, output / "share-page-importing.png")
    card.buttons[0].click()
    assert shares.table.dialog.title_label.text() == "Import files into team"
    shares.table.dialog.reject()
    shares.poll(LIMITED)
    assert card.isHidden()
    assert shares.table.tree.current_row().cells[1].text == "3 of 3 nodes"


def test_buttons_act_on_the_share_its_job_and_its_volume(shares: Shares) -> None:
    shares.read_sizes.return_value = FolderSizes()
    shares.poll(team_share())
    shares.open("team")
    scan = shares.card(cards.SpaceCard).buttons[0]
    assert scan.text() == "Scan usage"
    for button in (scan, *shares.card(cards.ProtectionCard).buttons, *shares.card(cards.LargeFoldersCard).buttons):
        button.click()
    assert shares.commands == [
        "gluster.usage:data//shares/team",
        "restore.files:share/team",
        "backup.run:nightly",
        "backup.drill:nightly",
        "gluster.snapshots:data",
        "service.start-setup:failover",
    ]


def test_proof_is_not_kept_when_its_evidence_cannot_be_read(shares: Shares) -> None:
    shares.poll(LIMITED)
    shares.read_facts.side_effect = ServiceDown("No route.")
    shares.open("team")
    values = shares.card(cards.ProtectionCard).values_by_name()
    assert (values["Status"], values["Last backup"], values["Last proven restore"]) == ("Unknown",) * 3


def test_backup_that_becomes_overdue_shows_without_any_other_change(shares: Shares) -> None:
    shares.poll(LIMITED)
    state = cluster_with(LIMITED)
    later = replace(state.states_by_subsystem["backup"], read_at=backup_jobs.NOW + 300 * backup_jobs.HOUR)
    shares.source.set_state(replace(state, states_by_subsystem={**state.states_by_subsystem, "backup": later}))
    shares.page.set_state(LIMITED)
    assert shares.table.tree.current_row().cells[3].text == "Job needs attention"


def test_unreadable_backups_make_the_protection_stale(shares: Shares) -> None:
    shares.poll(LIMITED, backup=ServiceDown("No route."))
    assert shares.table.tree.current_row().cells[3].stale


def test_buttons_of_a_deleted_share_do_not_act_on_another(shares: Shares) -> None:
    shares.poll(OFFICE)
    shares.open("sales")
    shares.poll(replace(OFFICE, shares=(OFFICE.require_share("team"),)))
    assert not any(button.isEnabled() for card in shares.table.row_details.pages[-1].cards for button in card.buttons)


def test_open_files_are_those_of_the_share_and_can_be_closed(shares: Shares, qtbot: QtBot) -> None:
    shares.poll(OFFICE)
    shares.open("team")  # Its user's file is in "sales".
    assert shares.card(cards.OpenFilesCard).values_by_name() == {"Connected": "alice", "Open files": "0"}
    shares.page.page_layout.close_detail()
    shares.open("sales")
    shares.card(cards.OpenFilesCard).buttons[0].click()
    files = shares.page.page_layout.visible_tabs().current_content()
    with qtbot.waitSignal(shares.page.plan_proposed) as proposed:
        files.trigger_action("remove")
    assert "budget.ods" in proposed.args[0].title
    shares.poll(replace(OFFICE, sessions=()))
    assert files.stack.current_view_name() == "empty"


@pytest.mark.parametrize(
    ("found", "values", "remark"),
    [
        (ChangeList((DELETION,)), ["bob: offers (folder with 41 items)"], ""),
        (ChangeList(errors={"node2": "No route."}), [], "The list is incomplete"),
        (ChangeList(), [], "No deletion is logged."),
        (ServiceDown("No route."), [], "The change log cannot be read. No route."),
    ],
)
def test_recent_deletions(
    shares: Shares, monkeypatch: pytest.MonkeyPatch, found: object, values: list[str], remark: str
) -> None:
    monkeypatch.setattr(read, "read_changes", Mock(side_effect=[found]))
    shares.poll(LOGGED)
    shares.open("sales")
    shares.poll(replace(LOGGED, sessions=()))  # A second reading would fail.
    card = shares.card(cards.DeletionsCard)
    assert list(card.values_by_name().values()) == values
    assert card.remark.text().startswith(remark)
    assert card.remark.isVisible() == bool(remark)


def test_header_does_not_count_a_share_whose_probe_fails(shares: Shares) -> None:
    shares.poll(OFFICE)
    assert shares.page.subtitle.startswith("3 of 3 SMB shares available")
    failing = with_probes(cluster_with(OFFICE), failing_endpoint=smb_share_path("sales"))
    shares.feed.publish(verdict_of(failing).object_statuses)
    assert shares.page.subtitle.startswith("2 of 3 SMB shares available")


def test_poll_reads_nothing_and_rebuilds_only_the_rows_that_changed(shares: Shares) -> None:
    office = generate_office(OFFICE, people=50, shares=10)
    shares.poll(with_activity(office, 0))
    rows = list(shares.table.tree.source_rows)
    readings = (shares.read_sizes.call_count, shares.read_facts.call_count)
    shares.poll(with_activity(office, 1))  # One session has ended, and another has begun.
    assert sum(new is not old for new, old in zip(shares.table.tree.source_rows, rows, strict=True)) == 2
    assert (shares.read_sizes.call_count, shares.read_facts.call_count) == readings
