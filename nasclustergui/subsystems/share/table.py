"""The base class of the tables for SMB on the Shares page."""

from collections.abc import Sequence

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.share.actions import row_actions
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import Column, build_rows, with_stale_status

ShareDialogContext = DialogContext[ShareState, ShareManager]


class ShareStateTable[T](ActionTable):
    """Lists one kind of item of the state. `title` is its accessible name, marked with `N_`."""

    tab: str
    title: str
    state: ShareState  # None until the first poll
    poll_error: NasError | None = None
    checks_menu_actions_lazily = True

    def __init__(self, reader: BackgroundReader[ShareManager], profile: Profile) -> None:
        super().__init__(
            reader=reader,
            profile=profile,
            loading_text=_("Loading shares…"),
            tree=build_table(_(self.title), self.columns(ShareState())),
            rows_factory=self._build_rows,
            actions=row_actions()[self.tab],
        )

    def columns(self, state: ShareState) -> list[Column[T]]:
        raise NotImplementedError

    def items(self, state: ShareState) -> Sequence[T]:
        raise NotImplementedError

    def item_key(self, item: T) -> str:
        raise NotImplementedError

    def read_error(self, state: ShareState) -> NasError | None:
        """Return why the items are unknown although the nodes respond."""
        return None

    def show_state(self, state: ShareState | None, error: NasError | None = None) -> None:
        self.poll_error = error
        super().show_state(state, error or (self.read_error(state) if state else None))

    def _build_rows(self, state: ShareState, stale: bool) -> list[Row]:
        columns = with_stale_status(self.columns(state)) if stale else self.columns(state)
        return build_rows(columns, self.items(state), key=self.item_key, stale=stale)
