"""The panel that compares the copies of one entry, and the dialog that shows where two of them differ."""

from collections.abc import Mapping

from PySide6.QtCore import QSize, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_size
from nasclustergui.subsystems.gluster.split_brain.compare import kind_description
from nasclustergui.subsystems.gluster.split_brain.contents import (
    AUTO_CHECKSUM_MAX_BYTES,
    MAX_DIFF_LINES,
    PREVIEW_BYTES,
    ContentDiff,
    readable_copies,
)
from nasclustergui.subsystems.gluster.split_brain.model import BrickCopy, SplitBrainEntry
from nasclustergui.subsystems.gluster.split_brain.policy import ResolutionPolicy, decide
from nasclustergui.subsystems.gluster.split_brain.view.rows import copy_header, copy_rows
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Button,
    ElidedLabel,
    Label,
    OutputView,
    OverflowButtonRow,
    Separator,
    Tree,
    button,
    col,
    row,
    stretched,
)


class CopiesPanel(QWidget):
    """Shows the copies of one entry side by side.

    Attributes:
        is_reading: Whether file contents are being read.

    Signals:
        keep_requested: The user wants to keep this brick's copy.
        checksums_requested: The user wants the checksums.
        stop_requested: The user wants to stop reading.
        difference_requested: The user wants to see where the copies differ.
    """

    keep_requested = Signal(str)
    checksums_requested = Signal()
    stop_requested = Signal()
    difference_requested = Signal()

    def __init__(self) -> None:
        super().__init__()
        self.entry: SplitBrainEntry | None = None
        self.tree: Tree | None = None
        self.keep_buttons: dict[str, Button] = {}
        self._headers: tuple[str, ...] = ()
        self._compare_blocker = ""  # why the contents can't be compared
        self._size_warned_item = ""  # the large item whose size was shown; the next click reads it
        self._title = ElidedLabel("", "strong", elide_middle=True)
        self._description = Label("", "caption", "text_secondary", wrap=True)
        self.checksums_button = button(_("Compare contents"), small=True, on_click=self._on_checksums)
        self.stop_button = button(_("Stop reading"), small=True, on_click=self.stop_requested.emit)
        self.difference_button = button(_("Show difference…"), small=True, on_click=self.difference_requested.emit)
        self._buttons = OverflowButtonRow([])
        self._tree_layout = col(gap=0)
        head = row(stretched(col(self._title, self._description, gap=2)), self._buttons, gap=12, margins=(12, 8, 12, 8))
        self.setLayout(col(head, Separator(), stretched(self._tree_layout), gap=0))
        self.set_reading(False)

    def show_entry(
        self, entry: SplitBrainEntry, checksums: Mapping[str, str] | None, read_only_reason: str = ""
    ) -> None:
        """Show an entry. `read_only_reason` is why nothing can be changed now, or ""."""
        if self.entry is None or entry.heal_id != self.entry.heal_id:
            self._size_warned_item = ""
        self.entry = entry
        self._title.set_text(entry.display_path)
        problems = [f"{copy.brick}: {copy.read_error}" for copy in entry.copies if copy.read_error]
        self._description.set_text(" ".join([kind_description(entry), *problems]))
        self._make_tree(entry)
        assert self.tree is not None
        self.tree.update_rows(copy_rows(entry, checksums))
        self._update_buttons(entry, read_only_reason)

    def set_reading(self, reading: bool) -> None:
        """Show whether file contents are being read, and enable the buttons accordingly."""
        self.is_reading = reading
        self._buttons.set_button_available(self.stop_button, reading)
        reason = _("The copies are being read.") if reading else self._compare_blocker
        self.checksums_button.set_enabled(not reason, reason)
        self.difference_button.set_enabled(not reason, reason)

    def _make_tree(self, entry: SplitBrainEntry) -> None:
        headers = tuple(copy_header(copy) for copy in entry.copies)
        if headers == self._headers and self.tree is not None:
            return
        old = self.tree
        self._headers = headers
        columns = [(_("Property"), 150), *((head, -1) for head in headers), (_("Comparison"), 104)]
        self.tree = Tree(columns, flat=True, sort_by_severity=False, accessible_name=_("Copies side by side"))
        self._tree_layout.addWidget(self.tree, 1)
        if old is not None:
            old.hide()
            old.deleteLater()

    def _update_buttons(self, entry: SplitBrainEntry, read_only_reason: str) -> None:
        if list(self.keep_buttons) != [copy.brick for copy in entry.copies]:
            old = self.keep_buttons
            self.keep_buttons = {copy.brick: self._create_keep_button(copy) for copy in entry.copies}
            buttons = [self.stop_button, self.checksums_button, self.difference_button, *self.keep_buttons.values()]
            self._buttons.set_buttons(buttons)
            for old_button in old.values():
                old_button.hide()
                old_button.deleteLater()
        for copy in entry.copies:
            reason = read_only_reason or decide(entry, ResolutionPolicy.SOURCE_BRICK, copy.brick).unresolved_reason
            self.keep_buttons[copy.brick].set_enabled(not reason, reason)
        self._compare_blocker = (
            "" if len(readable_copies(entry)) > 1 else _("There are fewer than two copies with content.")
        )
        if self._size_warned_item != entry.heal_id:
            self.checksums_button.set_text(_("Compare contents"))
        self.set_reading(self.is_reading)

    def _create_keep_button(self, copy: BrickCopy) -> Button:
        node = copy.node or copy.brick
        keep_button = Button(_("Keep {node}'s copy…").format(node=node), "danger-quiet", small=True, tip=copy.brick)
        keep_button.clicked.connect(lambda _checked=False, brick=copy.brick: self.keep_requested.emit(brick))
        return keep_button

    def _on_checksums(self) -> None:
        """Request the checksums. For large files, the first click only shows how much would be read."""
        if self.entry is None:
            return
        total = sum(copy.size for copy in readable_copies(self.entry))
        largest = max((copy.size for copy in readable_copies(self.entry)), default=0)
        if largest > AUTO_CHECKSUM_MAX_BYTES and self._size_warned_item != self.entry.heal_id:
            self._size_warned_item = self.entry.heal_id
            self.checksums_button.set_text(_("Read {size} from the bricks").format(size=format_size(total)))
            return
        self.checksums_requested.emit()


class DifferenceDialog(DialogFrame):
    def __init__(
        self,
        entry: SplitBrainEntry,
        bricks: tuple[str, str],
        diff: ContentDiff,
        profile: Profile | None,
        parent: QWidget,
    ) -> None:
        left, right = bricks
        super().__init__(
            _("Difference between two copies"), entry.display_path, profile, QSize(900, 620), parent=parent
        )
        self.summary = Label(difference_summary(diff), "body", wrap=True)
        self.diff_view = OutputView(_("Difference"))
        self.diff_view.set_text("\n".join(printable(line) for line in diff.lines))
        self.diff_view.setVisible(bool(diff.lines))
        legend = Label(_("− {first}   + {second}").format(first=left, second=right), "caption", "text_muted")
        legend.setVisible(bool(diff.lines))
        body = col(self.summary, legend, stretched(self.diff_view), gap=8, margins=(24, 16, 24, 16))
        if not diff.lines:
            body.addStretch(1)
        close = button(_("Close"), on_click=self.accept)
        self.set_body_and_footer(body, row(FLEXIBLE_SPACE, close, margins=(24, 12, 24, 12)))


def difference_summary(diff: ContentDiff) -> str:
    if diff.first_difference is None:
        if diff.covers_whole_files:
            return _("The contents are identical.")
        return _("The first {size} are identical; the rest was not read.").format(size=format_size(PREVIEW_BYTES))
    text = _("The first difference is at byte {n}.").format(n=format_count(diff.first_difference))
    if not diff.lines:
        return _("{text} The contents are not text.").format(text=text)
    if len(diff.lines) >= MAX_DIFF_LINES:
        return _("{text} Only the first {n} lines are shown.").format(text=text, n=format_count(MAX_DIFF_LINES))
    return text
