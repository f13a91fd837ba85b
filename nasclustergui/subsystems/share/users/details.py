"""Load what the page of a person or group shows besides its row."""

from collections.abc import Iterator

from PySide6.QtCore import QObject, Signal

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.config.accounts import account_inputs
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.users.facts import access_facts, home_folder_facts, owned_files_facts
from nasclustergui.subsystems.share.users.listing import ListedAccount
from nasclustergui.subsystems.share.users.shares import ShareAccess, find_share_access
from nasclustergui.subsystems.share.users.space import OwnedFiles, list_home_folders, read_owned_files
from nasclustergui.ui.jobs.background_reader import BackgroundReader, LatestQuery


class AccountDetails(QObject):
    """Finds the shares again when the configuration changes, and reads the scans again after a plan or on request.

    Attributes:
        state_error: Why there is no newer state.
        shares: None while they are loading, like `owned_files`.

    Signals:
        changed: There is a new result.
    """

    changed = Signal()

    def __init__(
        self, reader: BackgroundReader[ShareManager], state: ShareState, listed: ListedAccount, parent: QObject
    ) -> None:
        super().__init__(parent)
        self.state = state
        self.state_error: NasError | None = None
        self.listed = listed
        self.shares: list[ShareAccess] | NasError | None = None
        self.owned_files: list[OwnedFiles] | NasError | None = None
        self._shares_query = LatestQuery(reader, self)
        self._owned_files_query = LatestQuery(reader, self)
        self._find_shares()
        self._read_owned_files()
        reader.invalidated.connect(self._read_owned_files)

    def set_state(self, state: ShareState, error: NasError | None, listed: ListedAccount) -> None:
        has_changed = account_inputs(state) != account_inputs(self.state)
        self.state = state
        self.state_error = error
        self.listed = listed
        if has_changed:
            self._find_shares()

    def close(self) -> None:
        self._shares_query.cancel()
        self._owned_files_query.cancel()
        self.deleteLater()

    def facts(self) -> Iterator[tuple[str, str]]:
        if isinstance(self.shares, list):
            yield from access_facts(self.listed, self.shares)
            if not self.listed.account.is_group:
                yield from home_folder_facts(list_home_folders(self.state, self.listed.account.name, self.shares))
        else:
            yield _("Shares"), _pending_text(self.shares)
        if isinstance(self.owned_files, list):
            yield from owned_files_facts(self.owned_files)
        elif not self.listed.account.is_group:
            yield _("Space used"), _pending_text(self.owned_files)

    def _find_shares(self) -> None:
        state = self.state
        listed = self.listed
        self._shares_query.start(
            lambda _manager, job: find_share_access(state, listed, job), self._set_shares, self._set_shares
        )

    def _read_owned_files(self) -> None:
        state = self.state
        account = self.listed.account
        if not account.is_group:
            self._owned_files_query.start(
                lambda manager, job: read_owned_files(manager, state, account.name, job),
                self._set_owned_files,
                self._set_owned_files,
            )

    def _set_shares(self, shares: list[ShareAccess] | NasError) -> None:
        self.shares = shares
        self.changed.emit()

    def _set_owned_files(self, owned_files: list[OwnedFiles] | NasError) -> None:
        self.owned_files = owned_files
        self.changed.emit()


def _pending_text(error: NasError | None) -> str:
    return _("Loading…") if error is None else _("Unknown: {reason}").format(reason=error)
