"""The tab in which the mapping of users and groups is corrected."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from PySide6.QtWidgets import QComboBox

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.file_import.columns import AccountRow, account_columns, account_rows
from nasclustergui.subsystems.share.file_import.model import SourceAccount
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, as_widget, button, col, row, stretched


class AccountMapEditor:
    """`account_map` has the stored corrections and the user's new ones."""

    def __init__(self, cluster_names: Iterable[str], on_change: Callable[[], object]) -> None:
        self.account_map: dict[str, str] = {}
        self._accounts: Sequence[SourceAccount] = ()
        self._shown_map: dict[str, str] = {}
        self._on_change = on_change
        self.table = build_table(_("Users and groups"), account_columns(), flat=True, sort_by_severity=False)
        self.target = QComboBox(editable=True, insertPolicy=QComboBox.InsertPolicy.NoInsert)
        self.target.setCompleter(None)  # type: ignore[arg-type]  # It would turn "ann" into "anna".
        self.target.addItems(["", *cluster_names])
        self.map_button = button(_("Map the selected account"), on_click=self._map_selected)
        self.table.current_row_changed.connect(lambda _key: self._show_selected())
        target = Field(_("User or @group on the cluster, or empty for nobody"), self.target)
        editor = row(stretched(target), col(FLEXIBLE_SPACE, self.map_button), gap=8)
        self.widget = as_widget(col(stretched(self.table), editor, gap=12))
        self._show_selected()

    def show_accounts(self, accounts: Sequence[SourceAccount]) -> None:
        if (accounts, self.account_map) == (self._accounts, self._shown_map):
            return
        self._accounts = accounts
        self._shown_map = dict(self.account_map)
        rows = account_rows(replace(account, target=self._target_of(account)) for account in accounts)
        self.table.update_rows(build_rows(account_columns(), rows, key=lambda item: item.ids[0]))

    def _target_of(self, account: SourceAccount) -> str:
        return self.account_map.get(account.id, self.account_map.get(account.name, account.target))

    def _show_selected(self) -> None:
        selected = self.table.current_item(AccountRow)
        self.map_button.set_enabled(selected is not None, disabled_reason=_("Select a user or group."))
        self.target.setEditText(selected.target if selected else "")

    def _map_selected(self) -> None:
        if selected := self.table.current_item(AccountRow):
            self.account_map = {old: new for old, new in self.account_map.items() if old not in selected.ids}
            self.account_map[selected.name] = self.target.currentText().strip()
            self.show_accounts(self._accounts)
            self._on_change()
