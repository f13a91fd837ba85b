"""The tabs Changes, History, Compare and Import/export, and the links between them."""

from collections.abc import Callable

from PySide6.QtCore import QObject
from PySide6.QtWidgets import QWidget

from nasclustergui.keyvalue.changes.view.live import LiveFeedView
from nasclustergui.keyvalue.prefixes.view import PrefixView
from nasclustergui.keyvalue.section import KeyValueSection
from nasclustergui.remote.keyvalue.types import to_bytes
from nasclustergui.subsystems.etcd.changes.view.history import CompareView, KeyHistoryView
from nasclustergui.subsystems.etcd.page.section import EtcdReader

_PREFIX_ACTIONS = ("export", "import", "delete")


class ChangeViews(QObject):
    """Creates the four views and leads from one to another.

    Attributes:
        by_tab: The views by the ID of their tab.
    """

    def __init__(self, reader: EtcdReader, show_tab: Callable[[str], object], page: QWidget) -> None:
        super().__init__(page)
        self._show_tab = show_tab
        self.live = LiveFeedView(reader, page)
        self.history = KeyHistoryView(reader, page)
        self.compare = CompareView(reader, page)
        self.prefixes = PrefixView(reader, page)
        self.by_tab: dict[str, KeyValueSection] = {
            "changes": self.live,
            "history": self.history,
            "compare": self.compare,
            "prefixes": self.prefixes,
        }
        for view in self.by_tab.values():
            view.hide()  # until its tab is shown
        self.live.history_requested.connect(self.show_history)
        self.live.restore_requested.connect(self.show_history)
        self.live.compare_requested.connect(self.show_comparison)
        self.compare.history_requested.connect(self.show_history)
        reader.invalidated.connect(self._on_changed)

    def select(self, key: str) -> None:
        """Handle "history:KEY", "watch:PREFIX", "compare:PREFIX", "export:PREFIX", "import:PREFIX" or
        "delete:PREFIX".
        """
        verb, _colon, subject = key.partition(":")
        if verb == "history":
            self.show_history(to_bytes(subject))
        elif verb == "watch":
            self._show_tab("changes")
            self.live.watch_prefix(subject)
        elif verb == "compare":
            self.show_comparison(to_bytes(subject), revision=0)
        elif verb in _PREFIX_ACTIONS:
            self._show_tab("prefixes")
            self.prefixes.start_on_prefix(subject, verb)

    def show_history(self, key: bytes, restore_revision: int = 0) -> None:
        """Show a key's history. With `restore_revision`, propose restoring that revision."""
        self._show_tab("history")
        self.history.show_key(key, restore_revision)

    def show_comparison(self, prefix: bytes, revision: int) -> None:
        """Compare a prefix at a revision with its current state. If the revision is 0, the user enters it."""
        self._show_tab("compare")
        self.compare.compare(prefix, revision)

    def _on_changed(self) -> None:
        """Refresh the views after a plan has ended."""
        if self.history.history is not None:
            self.history.read()
        if self.compare.comparison is not None:
            self.compare.read()
        self.prefixes.read()
