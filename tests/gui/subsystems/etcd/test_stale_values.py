"""Tests of the etcd page while etcd is unavailable, and of line breaking in a plan's card."""

from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import NasError
from nasclustergui.keyvalue.changes.feed import FeedStatus
from nasclustergui.keyvalue.changes.view.widgets import feed_status_texts
from nasclustergui.remote.keyvalue.types import WatchStateKind
from nasclustergui.subsystems.etcd.members.view.section import MembersSection
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.page.section import EtcdPollResult, EtcdReader
from nasclustergui.ui.plans.cards import allow_line_breaks
from nasclustergui.ui.theme import style
from tests.support.cluster_scenes import PROFILE


def test_member_card_is_stale_while_etcd_is_unavailable(qapp: QApplication, qtbot: QtBot) -> None:
    style.install_style(qapp)
    section = MembersSection(EtcdReader(PROFILE))
    qtbot.addWidget(section)
    card = section.card
    state = EtcdState((Member(1, "node1", "node1", healthy=True, version="3.4.23", revision=9),))
    section.set_poll_result(EtcdPollResult(state))
    assert card.title.badge.state != "stale"
    section.set_poll_result(EtcdPollResult(state, NasError("etcd is not responding.")))
    assert card.title.badge.state == "stale"


def test_rejected_watch_has_a_well_formed_message() -> None:
    standing = FeedStatus(kind=WatchStateKind.LOST, error="etcd rejected the user a with this password.")
    assert "password. Retrying" in feed_status_texts(standing)[2]


def test_long_words_are_breakable_but_key_names_are_not() -> None:
    assert allow_line_breaks("/cluster/config/smb/netbios_name") == "/cluster/config/smb/netbios_name"
    assert allow_line_breaks("z" * 40).count("\u200b") == 39
