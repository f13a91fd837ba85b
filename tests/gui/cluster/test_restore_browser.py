"""The browser for snapshots and backups."""

from dataclasses import replace
from unittest.mock import Mock

import pytest
from PySide6.QtCore import Qt

from nasclustergui.cluster.file_server.restore.dialogs.rows import file_key
from nasclustergui.cluster.file_server.restore.model import FileListing, FileRestoreSpec
from nasclustergui.core.errors import NasError
from nasclustergui.ui.jobs.runner import JobRunner
from tests.support.restore_dialogs import restore_browser
from tests.support.restore_scenes import BACKUP, FILE, FOLDER, INACTIVE, SHARE, SNAPSHOT, SampleReader


@pytest.fixture
def reader():
    return SampleReader()


@pytest.fixture
def open_browser(qtbot, reader):
    jobs = JobRunner()

    def open_browser(view="content", **options):
        browser = restore_browser(jobs, reader, **options)
        qtbot.addWidget(browser)
        browser.show()
        wait_for_view(qtbot, browser, view)
        return browser

    yield open_browser
    jobs.close()


def wait_for_view(qtbot, browser, view="content"):
    qtbot.waitUntil(lambda: browser.files.stack.current_view_name() == view)


def test_newest_point_is_shown_and_the_selection_is_restored(qtbot, open_browser, reader):
    browser = open_browser()
    browser.files.tree.select_key(file_key(FOLDER.path))
    with qtbot.waitSignal(browser.plan_ready):
        browser.overwrite_button.click()
    assert reader.specs == [FileRestoreSpec(SHARE, SNAPSHOT, (FOLDER.path,), overwrite=True)]


def test_files_from_before_a_move_are_restored_into_the_new_place(qtbot, open_browser, reader):
    browser = open_browser(more_locations=[replace(SHARE, volume="old", moved_to=SHARE.volume)])
    former = f"{SHARE.name} (before its move)"
    qtbot.waitUntil(lambda: former in browser.remark_label.text())
    browser.location_box.setCurrentText(former)
    wait_for_view(qtbot, browser)
    assert not browser.overwrite_button.isEnabled()
    with qtbot.waitSignal(browser.plan_ready):
        browser.restore_button.click()
    assert (reader.specs[0].location.volume, reader.specs[0].target_volume) == ("old", SHARE.volume)


def test_folder_is_kept_for_another_time_and_the_share_is_not_left(qtbot, open_browser, reader):
    browser = open_browser()
    assert not browser.files.up_button.isEnabled()
    browser.files.tree.select_key(file_key(FOLDER.path))
    qtbot.keyClick(browser.files.tree, Qt.Key.Key_Return)
    browser.points_tree.select_key(BACKUP.id)
    assert not browser.restore_button.isEnabled()
    wait_for_view(qtbot, browser)
    assert browser.files.choice() == (BACKUP, (FOLDER.path,))
    browser.files.up_button.click()
    assert browser.files.folder == SHARE.directory


def test_changed_file_is_selected_in_the_last_point_before_the_change(open_browser):
    browser = open_browser(before=BACKUP.time + 1, selected=FILE.path)
    assert browser.files.choice() == (BACKUP, (FILE.path,))


def test_file_that_is_in_no_backup_does_not_stand_for_its_whole_folder(open_browser):
    browser = open_browser(selected="web/newer.txt")
    assert "is not in this restore point" in browser.files.note.text()
    assert not browser.restore_button.isEnabled()
    assert not browser.overwrite_button.isEnabled()


def test_selection_is_kept_for_another_time(qtbot, open_browser):
    browser = open_browser()
    browser.files.tree.select_key(file_key(FILE.path))
    browser.points_tree.select_key(BACKUP.id)
    wait_for_view(qtbot, browser)
    assert browser.files.choice() == (BACKUP, (FILE.path,))


def test_search_results_need_a_selection(qtbot, open_browser, reader):
    browser = open_browser()
    qtbot.keyClicks(browser.files.search_field, "web\r")
    wait_for_view(qtbot, browser)
    assert reader.listed[-1] == (SNAPSHOT, "web", "web")
    assert browser.isVisible()
    assert not browser.restore_button.isEnabled()


def test_older_version_comes_from_its_own_point(qtbot, open_browser):
    browser = open_browser()
    browser.files.tree.select_key(file_key(FILE.path))
    browser.files.versions_button.click()
    wait_for_view(qtbot, browser)
    assert INACTIVE.name in browser.files.note.text()
    browser.files.versions_tree.select_key(BACKUP.id)
    assert browser.files.choice() == (BACKUP, (FILE.path,))


def test_inactive_snapshot_offers_activation(open_browser):
    browser = open_browser("empty", point_id=INACTIVE.id)
    assert browser.files.activate_button.isVisible()
    assert not browser.restore_button.isEnabled()


def test_hanging_repository_does_not_hold_up_snapshots(open_browser, reader):
    reader.backups = lambda _location, _status, job: job.sleep(3600)
    browser = open_browser(point_id=SNAPSHOT.id)
    browser.reject()
    assert not browser.loader.is_busy


def test_unreadable_repository_is_not_shown_as_empty(open_browser, reader):
    reader.backups = Mock(side_effect=NasError("No disk."))
    assert open_browser().banner.isVisible()
    reader.snapshots = Mock(return_value=[])
    open_browser("failed")
    reader.backups = Mock(return_value=[])
    assert not open_browser("empty").files.activate_button.isVisible()


def test_long_folder_says_what_is_left_out(open_browser, reader):
    reader.listing = Mock(return_value=FileListing((FILE,), 100_000))
    assert "of 100,000 entries" in open_browser().files.note.text()
