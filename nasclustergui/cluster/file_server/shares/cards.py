"""The cards of a share's page. Each answers one daily question, and has the buttons that act on the answer."""

import time
from collections.abc import Callable, Sequence
from functools import partial
from math import inf
from typing import NamedTuple

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.add_service.search import START_SETUP_ACTION
from nasclustergui.cluster.file_server.shares import texts
from nasclustergui.cluster.file_server.shares.protection import are_snapshots_known
from nasclustergui.cluster.file_server.shares.read import read_deletions
from nasclustergui.cluster.file_server.shares.source import SummarySource
from nasclustergui.cluster.file_server.shares.space import has_slow_folders, slow_folder
from nasclustergui.core.actions import unavailable_in_recordings
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.subsystems.backup.actions import DRILL_ACTION, RUN_ACTION, SHEET_ACTION
from nasclustergui.subsystems.backup.health import CREATE_ACTION
from nasclustergui.subsystems.share.config.change_log import has_change_log
from nasclustergui.subsystems.share.model.changes import ChangeList
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.sessions.view import ShareFilesTable
from nasclustergui.subsystems.share.smb.connect import connection_texts, server_names, unc_path
from nasclustergui.subsystems.share.smb.server_name import NameAnswers, look_up_server_name, name_route
from nasclustergui.ui.jobs.background_reader import LatestQuery
from nasclustergui.ui.pages.summary import SummaryCard
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.card import Meter
from nasclustergui.ui.widgets.console import CopyableLine
from nasclustergui.ui.widgets.facts import Fact
from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.wrap_layout import WrapLayout

_DELETIONS_SECONDS = 60.0
_LOOKUP_SECONDS = 60.0


class CardAction(NamedTuple):
    text: str
    icon: str
    start: Callable[[], object]
    disabled_reason: str = ""


class ShareCard(SummaryCard):
    """Follows one share. Once that is gone, it keeps its last values in grey, and its buttons are disabled."""

    has_buttons_at_bottom = True

    def __init__(self, source: SummarySource, name: str, title: str, *below: QWidget, button_count: int = 1) -> None:
        self.source = source
        self.name = name
        self._actions: Sequence[CardAction] = ()
        self._facts: list[Fact] = []
        self.buttons = [Button("", small=True, on_click=partial(self._start, index)) for index in range(button_count)]
        button_row = WrapLayout(gap=8)
        for button in self.buttons:
            button_row.addWidget(button)
        if self.has_buttons_at_bottom:
            super().__init__(title, *below, footer=button_row)
        else:
            super().__init__(title, *below, button_row)

    def lines(self, state: ShareState, share: SmbShare) -> Sequence[texts.Line]:
        return ()

    def card_actions(self, state: ShareState, share: SmbShare) -> Sequence[CardAction]:
        """Return one action for each button."""
        raise NotImplementedError

    def update_widgets(self, state: ShareState, share: SmbShare, *, is_stale: bool) -> None:
        """Update the widgets below the facts."""

    def is_stale(self, share: SmbShare) -> bool:
        """Return whether the values are out of date although the share's own are not."""
        return False

    def show_row(self, _row: Row, is_stale: bool) -> None:
        state = self.source.table.state
        share = state.find_share(self.name)
        if share is not None:
            is_stale = is_stale or self.is_stale(share)
            self._facts = [Fact(*line) for line in self.lines(state, share)]
            self._actions = self.card_actions(state, share)
            self.update_widgets(state, share, is_stale=is_stale)
        self.show_facts(self._facts, is_stale)
        for button, action in zip(self.buttons, self._actions, strict=False):
            reason = action.disabled_reason if share else _("{name} no longer exists.").format(name=self.name)
            button.set_text(action.text)
            button.set_icon(action.icon)
            button.set_enabled(not reason, reason)

    def share_action(self, action_id: str, text: str = "") -> CardAction:
        """Return an action of the table of shares, in which the page keeps its share selected."""
        action_set = self.source.table.action_set
        action = next(action for action in action_set.actions_by_button.values() if action.id == action_id)
        start = partial(action_set.start, [action])
        return CardAction(text or action.text, action.icon, start, action_set.disabled_reason(action))

    def command(self, text: str, icon: str, action_id: str, disabled_reason: str = "") -> CardAction:
        """Return an action of another page or of the window."""
        return CardAction(text, icon, partial(self.source.table.command_requested.emit, action_id), disabled_reason)

    def _start(self, index: int) -> None:
        self._actions[index].start()


class ImportCard(ShareCard):
    """Is shown only while the share has an unfinished import."""

    def __init__(self, source: SummarySource, name: str) -> None:
        super().__init__(source, name, _("Import"), Label(texts.import_remark(), "body", "text_secondary", wrap=True))

    def lines(self, state: ShareState, share: SmbShare) -> Sequence[texts.Line]:
        return texts.import_lines(state.import_status(share.name))

    def card_actions(self, state: ShareState, share: SmbShare) -> Sequence[CardAction]:
        return [self.share_action("import-files", _("Continue the import…"))]

    def update_widgets(self, state: ShareState, share: SmbShare, *, is_stale: bool) -> None:
        self.is_relevant = state.import_status(share.name) is not None


class SpaceCard(ShareCard):
    def __init__(self, source: SummarySource, name: str) -> None:
        self.meter = Meter()
        self.meter.setAccessibleName(_("Size limit used"))
        super().__init__(source, name, _("Space"), self.meter, button_count=2)
        self.meter.hide()

    def lines(self, state: ShareState, share: SmbShare) -> Sequence[texts.Line]:
        lines = texts.space_lines(self.source.space(share), is_history_read=self.source.has_read_trends)
        return [*lines, *texts.home_folder_lines(state, share)]

    def card_actions(self, state: ShareState, share: SmbShare) -> Sequence[CardAction]:
        is_unknown = self.source.size(share).used is None
        return [
            self.share_action("usage", _("Scan usage") if is_unknown else ""),
            self.share_action("edit", _("Set limit…")),
        ]

    def update_widgets(self, state: ShareState, share: SmbShare, *, is_stale: bool) -> None:
        fraction = self.source.size(share).used_fraction
        self.meter.setVisible(fraction is not None)
        self.meter.set_value(
            fraction or 0.0, DisplayState.WARNING if texts.is_nearly_full(fraction) else "accent", is_stale
        )


class ProtectionCard(ShareCard):
    def __init__(self, source: SummarySource, name: str) -> None:
        self.details = Label("", "caption", "text_secondary", wrap=True)
        super().__init__(source, name, _("Protection"), self.details, button_count=4)

    def lines(self, state: ShareState, share: SmbShare) -> Sequence[texts.Line]:
        is_known = are_snapshots_known(self.source.state, share, self.source.facts)
        return texts.protection_lines(self.source.protection(share), are_snapshots_known=is_known)

    def update_widgets(self, state: ShareState, share: SmbShare, *, is_stale: bool) -> None:
        self.details.set_text(texts.protection_details(self.source.protection(share)))
        self.details.setVisible(bool(self.details.text()))

    def is_stale(self, share: SmbShare) -> bool:
        item = self.source.protection(share)
        return item is not None and item.stale

    def card_actions(self, state: ShareState, share: SmbShare) -> Sequence[CardAction]:
        item = self.source.protection(share)
        job = item.job if item else ""
        no_volume = (
            "" if share.volume else _("Backup jobs cover only GlusterFS volumes, failover volumes and their shares.")
        )
        if job:
            backup = self.command(_("Back up now…"), "play", f"{RUN_ACTION}:{job}")
        else:
            backup = self.command(_("Create backup job…"), "plus", f"{CREATE_ACTION}:{share.volume}", no_volume)
        no_job = "" if job else _("No backup job covers this share.")
        drill = self.command(_("Run drill…"), "shield-check", f"{DRILL_ACTION}:{job}", no_job)
        if item and item.lacks_recovery_sheet:  # It has passed its drill.
            drill = self.command(_("Save recovery sheet…"), "file-text", f"{SHEET_ACTION}:{job}")
        if share.volume and not share.share_volume.supports(VolumeFeature.SUBVOLUMES):
            snapshots = self.command(_("Show snapshots"), "camera", f"gluster.snapshots:{share.volume}")
        else:
            snapshots = self.share_action("create-snapshot")
        return [self.share_action("restore-files"), backup, drill, snapshots]


class PeopleCard(ShareCard):
    def __init__(self, source: SummarySource, name: str) -> None:
        super().__init__(source, name, _("Who has access"), button_count=3)

    def lines(self, state: ShareState, share: SmbShare) -> Sequence[texts.Line]:
        return texts.people_lines(share, self.source.people(share))

    def card_actions(self, state: ShareState, share: SmbShare) -> Sequence[CardAction]:
        return [
            self.share_action("edit", _("Change users…")),
            self.share_action("permissions"),
            self.share_action("effective-access"),
        ]


class OpenFilesCard(ShareCard):
    def __init__(self, source: SummarySource, name: str) -> None:
        super().__init__(source, name, _("Open files"))

    def lines(self, state: ShareState, share: SmbShare) -> Sequence[texts.Line]:
        return texts.open_file_lines(state, share)

    def card_actions(self, state: ShareState, share: SmbShare) -> Sequence[CardAction]:
        return [CardAction(_("Show open files"), "file-text", self._show_tab)]

    def _show_tab(self) -> None:
        self.source.table.row_details.pages[-1].tabs.show_tab(ShareFilesTable.tab)


class DeletionsCard(ShareCard):
    """Reads the change log when the page opens, after a change, and every minute while it is shown."""

    def __init__(self, source: SummarySource, name: str) -> None:
        self.remark = Label("", "body", "text_secondary", wrap=True)
        super().__init__(source, name, _("Recent deletions"), self.remark)
        self._found: ChangeList | NasError | None = None
        self._asked_at = -inf
        self._query = LatestQuery(source.reader, self)
        source.table.reader.invalidated.connect(self._mark_due)

    def lines(self, state: ShareState, share: SmbShare) -> Sequence[texts.Line]:
        return texts.deletion_lines(self._found if has_change_log(share) else None)

    def card_actions(self, state: ShareState, share: SmbShare) -> Sequence[CardAction]:
        return [self.share_action("file-log")]

    def update_widgets(self, state: ShareState, share: SmbShare, *, is_stale: bool) -> None:
        self.remark.set_text(texts.deletions_remark(share, self._found))
        self.remark.setVisible(bool(self.remark.text()))
        if has_change_log(share) and time.monotonic() - self._asked_at > _DELETIONS_SECONDS:
            self._asked_at = time.monotonic()
            self._query.start(lambda session, job: read_deletions(session, state, share, job), self._show, self._show)

    def _mark_due(self) -> None:
        self._asked_at = -inf

    def _show(self, found: ChangeList | NasError | None) -> None:
        self._found = found
        self.source.table.row_details.refresh()


class ConnectCard(ShareCard):
    """Shows the server's name once it has resolved, and then also the direct way if the name needs a referral."""

    def __init__(self, source: SummarySource, name: str) -> None:
        self.addresses = {system: CopyableLine("", prompt=system) for system in ("Windows", "macOS")}
        self.direct_address = CopyableLine("", prompt=_("Direct"))
        super().__init__(source, name, _("How to connect"), *self.addresses.values(), self.direct_address)
        self.direct_address.hide()
        self._answers: NameAnswers = {}
        self._asked_at = -inf
        self._query = LatestQuery(source.reader, self)

    def card_actions(self, state: ShareState, share: SmbShare) -> Sequence[CardAction]:
        return [self.share_action("connect")]

    def update_widgets(self, state: ShareState, share: SmbShare, *, is_stale: bool) -> None:
        servers = server_names(state, share, self.source.state.profile)
        route = name_route(state, share, self._answers)
        for system, line in self.addresses.items():
            line.set_text(connection_texts(share, route.name or servers[0])[system] if servers else "")
        self.direct_address.set_text(unc_path(share, servers[0]) if servers else "")
        self.direct_address.setVisible(route.needs_referral)
        if time.monotonic() - self._asked_at > _LOOKUP_SECONDS:
            self._asked_at = time.monotonic()
            self._query.start(lambda _session, _job: look_up_server_name(state), self._show, self._show)

    def _show(self, answers: NameAnswers | NasError) -> None:
        earlier = self._answers
        self._answers = {} if isinstance(answers, NasError) else answers
        if self._answers != earlier:
            self.source.table.row_details.refresh()


class LargeFoldersCard(ShareCard):
    """Says why large folders are slow on GlusterFS, and leads to a failover volume."""

    has_buttons_at_bottom = False  # Its neighbours are the long cards with the settings.

    def __init__(self, source: SummarySource, name: str) -> None:
        self._reason = Label(texts.slow_folder_reason(), "body", "text_secondary", wrap=True)
        super().__init__(source, name, _("Large folders"), self._reason)

    def lines(self, state: ShareState, share: SmbShare) -> Sequence[texts.Line]:
        return texts.slow_folder_lines(slow_folder(share, self.source.sizes))

    def card_actions(self, state: ShareState, share: SmbShare) -> Sequence[CardAction]:
        if state.failover_volumes:
            return [self.share_action("move")]
        reason = unavailable_in_recordings(state, share)
        return [self.command(_("Create failover volume…"), "plus", f"{START_SETUP_ACTION}:failover", reason)]

    def update_widgets(self, state: ShareState, share: SmbShare, *, is_stale: bool) -> None:
        moved = _("The share is now on a failover volume.")
        self._reason.set_text(texts.slow_folder_reason() if has_slow_folders(share) else moved)


def share_cards(source: SummarySource, name: str) -> list[ShareCard]:
    """Build the cards in the order of the daily questions."""
    source.read_trends_if_due()
    kinds: list[Callable[[SummarySource, str], ShareCard]] = [
        ImportCard,
        SpaceCard,
        ProtectionCard,
        PeopleCard,
        OpenFilesCard,
        DeletionsCard,
        ConnectCard,
    ]
    if has_slow_folders(source.table.state.require_share(name)):
        kinds.append(LargeFoldersCard)
    return [kind(source, name) for kind in kinds]
