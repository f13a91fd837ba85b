"""The Storage page."""

from dataclasses import replace
from unittest.mock import Mock

import pytest
from PySide6.QtCore import QSize

from nasclustergui.cluster.storage.model import VolumeKind
from nasclustergui.cluster.storage.page import StoragePage
from nasclustergui.core.events import Action, Problem, Severity
from tests.gui.page_pictures import save_screenshot, show_with_header
from tests.recorded.states import having
from tests.support.file_servers import PROFILE
from tests.support.storage_states import failover_office, gluster_office


@pytest.fixture
def page(qtbot):
    page = StoragePage(PROFILE, read_disks=Mock())
    frame = show_with_header(page, "Storage", qtbot, QSize(1140, 700))
    yield page
    frame.close()


@pytest.mark.parametrize(
    ("office", "kind", "volume", "service_page"),
    [(failover_office, VolumeKind.FAILOVER, "fast", "ceph"), (gluster_office, VolumeKind.GLUSTER, "files", "gluster")],
)
def test_both_kinds_lead_to_the_same_tasks(page, office, kind, volume, service_page, output) -> None:
    requested = []
    page.command_requested.connect(requested.append)
    page.set_cluster_state(office(), ())
    assert [each for each, card in page.cards.items() if card.isVisible()] == [kind]
    page.disks.tree.select_key("node2:sdb")
    save_screenshot(page.window(), output / f"storage-{kind}.png")
    page.disks.trigger_action("replace")
    page.volumes.trigger_action("add-space")
    page.add_button.click()
    page.cards[kind].link.click()
    assert requested == [
        "storage.replace-disk:node2:S-node2",
        f"storage.add-space:{volume}",
        "storage.add-space",
        f"page:{service_page}",
    ]
    page.disks.tree.select_key("node2:sda")
    assert not page.disks.trigger_action("replace")


def test_without_volumes_there_is_nothing_to_grow(page) -> None:
    state = gluster_office()
    state = having(state, gluster=replace(state.states_by_subsystem["gluster"], volumes=()))
    page.set_cluster_state(state, ())
    assert not page.add_button.isEnabled()
    assert not any(card.isVisible() for card in page.cards.values())
    assert len(page.disks.tree.tree_model.visible_rows()) == 6


def test_the_badge_counts_what_the_page_can_cure(page, qtbot) -> None:
    problems = [
        Problem("a", Severity.CRITICAL, "Full", action=Action("storage.add-space", "fast", "Add space…")),
        Problem("b", Severity.CRITICAL, "No backup"),
    ]
    with qtbot.waitSignal(page.badge_changed) as signal:
        page.set_cluster_state(failover_office(), problems)
    assert signal.args == [1, "critical"]
