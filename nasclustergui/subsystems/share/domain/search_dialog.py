"""Search the domain's users and groups from a form that asks for one."""

from collections.abc import Callable, Sequence

from PySide6.QtCore import QSize, QTimer, Signal
from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.config.domain import is_active_directory_member
from nasclustergui.subsystems.share.domain.columns import account_columns
from nasclustergui.subsystems.share.domain.read import search_accounts, search_filter
from nasclustergui.subsystems.share.model.domain import DomainAccount
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.jobs.background_reader import LatestQuery
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, button, col, row, stretched

_TYPING_PAUSE_MS = 500


def add_domain_search(
    field: Field, context: ShareDialogContext, on_chosen: Callable[[str], object], *, with_groups: bool = True
) -> None:
    """On a domain member, put a button below the field that passes the chosen name to `on_chosen`."""

    def open_dialog() -> None:
        dialog = DomainSearchDialog(context._replace(parent=field.window()), with_groups=with_groups)
        dialog.chosen.connect(on_chosen)
        dialog.finished.connect(dialog.deleteLater)
        dialog.open()

    if any(map(is_active_directory_member, context.state.nodes)):
        search_button = button(_("Search the domain…"), "quiet", "search", small=True, on_click=open_dialog)
        position = field.column_layout.indexOf(field.editor) + 1
        field.column_layout.insertLayout(position, row(search_button, FLEXIBLE_SPACE))


class DomainSearchDialog(DialogFrame):
    """`chosen` carries the name as it is written in a share's lists."""

    chosen = Signal(str)

    def __init__(self, context: ShareDialogContext, *, with_groups: bool = True) -> None:
        title = _("Search {domain}").format(domain=context.state.domain)
        super().__init__(title, "", context.profile, QSize(720, 480), parent=context.parent)
        self._state = context.state
        self._query = LatestQuery(context.reader, self)
        self._with_groups = with_groups
        self.name = QLineEdit()
        self.table = build_table(_("Domain accounts"), account_columns())
        self.note = Label("", "body", "text_secondary", wrap=True)
        self.choose_button = button(_("Use this account"), "primary", on_click=self.accept)
        self.choose_button.setDefault(True)
        self._timer = QTimer(self, singleShot=True, interval=_TYPING_PAUSE_MS)
        self._timer.timeout.connect(self._search)
        self.name.textChanged.connect(self._on_text_changed)
        self.table.row_activated.connect(lambda _key: self.accept())
        cancel_button = button(_("Cancel"), on_click=self.reject)
        self.set_body_and_footer(
            col(Field(_("Name"), self.name), stretched(self.table), gap=12, margins=(24, 16, 24, 16)),
            row(stretched(self.note), cancel_button, self.choose_button, gap=8, margins=(24, 12, 24, 12)),
        )
        self._on_text_changed("")
        self.name.setFocus()

    def _on_text_changed(self, text: str) -> None:
        self._timer.stop()
        self._query.cancel()
        try:
            search_filter(text)
        except InvalidInput as error:
            self._show([], str(error))
        else:
            self._show([], _("Searching…"))
            self._timer.start()

    def _search(self) -> None:
        state = self._state
        text = self.name.text()
        self._query.start(
            lambda manager, job: search_accounts(manager.nodes, state, text, job),
            on_done=self._show_found,
            on_failed=lambda error: self._show([], error.message_with_hint),
        )

    def _show_found(self, found: Sequence[DomainAccount]) -> None:
        accounts = [account for account in found if self._with_groups or not account.is_group]
        self._show(accounts, "" if accounts else _("No user or group was found."))

    def _show(self, accounts: Sequence[DomainAccount], note: str) -> None:
        self.table.update_rows(build_rows(account_columns(), accounts, key=lambda account: account.name))
        self.note.set_text(note)
        self.choose_button.set_enabled(bool(accounts), disabled_reason=note)
        if accounts:
            self.table.select_key(accounts[0].name)

    def accept(self) -> None:
        if name := self.table.current_key():
            self.chosen.emit(name)
            super().accept()
