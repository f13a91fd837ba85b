"""Host key dialogs. The user verifies unknown and changed keys before they are trusted."""

import contextlib
from collections.abc import Callable, Sequence
from functools import partial

from PySide6.QtCore import QObject, QSize, Qt, Signal, Slot
from PySide6.QtWidgets import QCheckBox, QLayout, QVBoxLayout, QWidget

from nasclustergui.core.command import Command
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.remote.ssh.host_keys import fingerprint_command
from nasclustergui.remote.ssh.link import LinkInfo
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.frame import SmallDialog
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    CopyableLine,
    ElidedLabel,
    Icon,
    Label,
    Panel,
    Tag,
    as_widget,
    button,
    clear_layout,
    col,
    fixed_space,
    row,
    state_icon,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import PlainScrollArea

_VISIBLE_ROWS = 4  # rows visible without scrolling
BATCH_DELAY_MS = 250  # keys that arrive within this time share one dialog


def fingerprint_line(fingerprint: str) -> CopyableLine:
    """Return a line that shows the whole fingerprint and never elides it."""
    line = CopyableLine(fingerprint)
    line.setMinimumWidth(theme.text_width(fingerprint, "mono") + theme.size("button_small") + 28)
    return line


class HostKeyRow(Panel):
    """One machine's key. The `check` box is visible only if there are several keys."""

    def __init__(self, error: HostKeyUnknown) -> None:
        super().__init__(radius=8)
        self.error = error
        self.check = QCheckBox()
        accessible_name = _("Accept the key of {node}, {fingerprint}")
        self.check.setAccessibleName(accessible_name.format(node=error.machine_label, fingerprint=error.fingerprint))
        name = Label(error.machine_label, "strong")
        name.setBuddy(self.check)
        host = Label("" if error.host == error.machine_label else error.host, "caption", "text_muted", selectable=True)
        head = row(self.check, name, host, FLEXIBLE_SPACE, Tag(error.key_type, mono=True))
        self.fingerprint = fingerprint_line(error.fingerprint)
        self.setLayout(col(head, self.fingerprint, margins=(14, 10, 14, 12)))


class _KeyList(PlainScrollArea):
    """A scroll area that is as tall as its first rows and shrinks on small screens."""

    def __init__(self, rows: QVBoxLayout) -> None:
        self._rows = rows
        super().__init__(as_widget(rows))

    def _height(self, rows: int) -> int:
        items = [self._rows.itemAt(n) for n in range(min(rows, self._rows.count()))]
        return sum(item.sizeHint().height() for item in items if item) + self._rows.spacing() * max(0, len(items) - 1)

    def sizeHint(self) -> QSize:
        return QSize(super().sizeHint().width(), self._height(_VISIBLE_ROWS))

    def minimumSizeHint(self) -> QSize:
        return QSize(self._content.minimumSizeHint().width(), self._height(1))


class HostKeyDialog(SmallDialog):
    """Asks the user to verify unknown host keys, with one row per node or jump host.

    Show it with `open()`. Once it is accepted, store `selected_keys()` with `SshNodes.accept_host_key`.
    """

    def __init__(
        self, errors: Sequence[HostKeyUnknown], profile: Profile | None = None, parent: QWidget | None = None
    ) -> None:
        super().__init__(
            title="",
            subtitle=_("No data has been sent yet"),
            profile=profile,
            width=620,
            icon=Icon("fingerprint", "warn", 20),
            parent=parent,
        )
        self.rows: list[HostKeyRow] = []
        self._explanation = Label("", "body", "text_secondary", wrap=True)
        self._commands = col(gap=6)
        self._list = col()
        self._area = _KeyList(self._list)
        self.all_check = QCheckBox(_("Select all"))
        self.accept_button = button("", "primary", on_click=self.accept)
        self.cancel_button = button(_("Cancel"), on_click=self.reject)
        self._note = Label("", "caption", "text_secondary", wrap=True)
        instruction = Label(_("To verify, run this on the machine's own console:"), "strong", wrap=True)
        body = col(
            self._explanation, self.all_check, stretched(self._area), fixed_space(4), instruction, self._commands
        )
        self.set_body_and_footer(
            body, row(Icon("info", "text_muted"), stretched(self._note), self.cancel_button, self.accept_button)
        )
        self.all_check.clicked.connect(self._on_all)
        self.cancel_button.setDefault(True)
        self.cancel_button.setFocus()
        for error in errors:
            self.add(error)

    def add(self, error: HostKeyUnknown) -> None:
        """Add a machine's key.

        If a listed machine now presents a different key, replace it so that it is verified again.
        """
        index = next(
            (n for n, key_row in enumerate(self.rows) if key_row.error.machine_label == error.machine_label), None
        )
        if index is not None and self.rows[index].error.fingerprint == error.fingerprint:
            return
        new = HostKeyRow(error)
        new.check.toggled.connect(self._update)
        if index is None:
            self.rows.append(new)
            self._list.addWidget(new)
        else:
            self._list.replaceWidget(self.rows[index], new)
            self.rows[index].deleteLater()
            self.rows[index] = new
        self._show_commands()
        self._update()
        self._area.updateGeometry()
        self.fit_to_content()

    def selected_keys(self) -> tuple[HostKeyUnknown, ...]:
        is_single = len(self.rows) == 1
        return tuple(key_row.error for key_row in self.rows if is_single or key_row.check.isChecked())

    def accept(self) -> None:
        if self.selected_keys():
            super().accept()

    def _show_commands(self) -> None:
        commands = list(dict.fromkeys(fingerprint_command(key_row.error.key_type) for key_row in self.rows))
        clear_layout(self._commands)
        for command in commands:
            self._commands.addWidget(CopyableLine(command, "#"))

    def _on_all(self, checked: bool) -> None:
        for key_row in self.rows:
            key_row.check.setChecked(checked)
        self._update()

    def _update(self) -> None:
        n = len(self.rows)
        several = len(self.rows) > 1
        for key_row in self.rows:
            key_row.check.setVisible(several)
        self.all_check.setVisible(several)
        self._show_texts(n)
        selected_count = len(self.selected_keys())
        state = Qt.CheckState.Checked if selected_count == n else Qt.CheckState.PartiallyChecked
        self.all_check.setCheckState(state if selected_count else Qt.CheckState.Unchecked)
        button_text = ngettext("Accept key", "Accept {n} keys", selected_count or 1).format(n=selected_count)
        self.accept_button.set_text(button_text)
        hint = _("Select the nodes whose fingerprints match")
        self.accept_button.set_enabled(bool(selected_count), disabled_reason=hint)
        self._note.set_text(
            hint if not selected_count else _("You are asked only once per key. A changed key is rejected")
        )

    def _show_texts(self, n: int) -> None:
        title = ngettext("Unknown host key", "{n} unknown host keys", n).format(n=n)
        self.title_label.set_text(title)
        cluster = self.windowTitle().partition(" — ")[2]
        self.setWindowTitle(f"{title} — {cluster}" if cluster else title)
        self.subtitle_label.set_text(
            ngettext("No data has been sent to the node yet", "No data has been sent to the nodes yet", n)
        )
        self._explanation.set_text(unknown_key_explanation(n))


def unknown_key_explanation(n: int) -> str:
    return ngettext(
        (
            "This workstation has never connected to this node. "
            "Accept the key only if the fingerprint matches the one on the node itself. "
            "A different fingerprint means that another machine is impersonating it."
        ),
        (
            "This workstation has never connected to these nodes. "
            "Accept a key only if the fingerprint matches the one on the node itself. "
            "A different fingerprint means that another machine is impersonating it."
        ),
        n,
    )


def verify_host_keys(
    errors: Sequence[HostKeyUnknown],
    profile: Profile,
    jobs: JobRunner,
    parent: QWidget,
    save_keys: Callable[[tuple[HostKeyUnknown, ...]], object],
    on_done: Callable[[], object] = lambda: None,
) -> HostKeyDialog:
    """Ask the user to verify the keys, save the accepted ones in a worker thread, then call `on_done`."""
    dialog = HostKeyDialog(errors, profile, parent)

    def on_stored(_result: object) -> None:
        on_done()

    failed = partial(show_error, parent)
    dialog.accepted.connect(
        lambda: jobs.submit_unlisted(
            parent, partial(save_keys, dialog.selected_keys()), on_done=on_stored, on_failed=failed
        )
    )
    dialog.finished.connect(dialog.deleteLater)
    dialog.open()
    return dialog


def remove_key_command(error: HostKeyChanged) -> str:
    """Return the local shell command that removes the stored key, or "" if there is none."""
    if not error.host:
        return ""
    return str(Command(("ssh-keygen", "-R", error.host, "-f", error.file)))


class HostKeyChangedDialog(SmallDialog):
    """Explains a changed host key.

    Accepting the dialog reconnects, with the same strict key check. Only for an open cluster can the user trust the new
    key here; see `offer_to_trust`.
    """

    def __init__(self, error: HostKeyChanged, profile: Profile | None = None, parent: QWidget | None = None) -> None:
        super().__init__(
            title=_("Host key changed"),
            subtitle=changed_key_subtitle(error),
            profile=profile,
            width=640,
            icon=state_icon(DisplayState.CRITICAL, 20),
            parent=parent,
        )
        self.error = error
        self.close_button = button(_("Close"), on_click=self.reject)
        self.retry_button = button(_("Reconnect"), icon="refresh-cw", on_click=self.accept)
        self.rebuild_button = button(_("Rebuild…"), icon="wrench", on_click=self.reject)
        self.trust_button = button(_("Trust new key"), icon="fingerprint", on_click=self.reject)
        self.verified_box = QCheckBox(_("The console shows the same fingerprint"))
        self.verified_box.toggled.connect(self.trust_button.setEnabled)
        self.trust_button.setEnabled(False)
        self.set_body_and_footer(
            col(changed_key_layout(error), self.verified_box),
            row(self.rebuild_button, self.trust_button, FLEXIBLE_SPACE, self.retry_button, self.close_button),
        )
        for widget in (self.rebuild_button, self.trust_button, self.verified_box):
            widget.hide()  # These need an open cluster.
        self.close_button.setDefault(True)
        self.close_button.setFocus()

    def offer_to_trust(self, on_trust: Callable[[], object]) -> None:
        """Show the button that replaces the stored key. It is enabled once the user has compared the fingerprint."""
        self.verified_box.show()
        self.trust_button.show()
        self.trust_button.clicked.connect(lambda: on_trust())


def changed_key_subtitle(error: HostKeyChanged) -> str:
    return _("The connection to {node} was stopped before any data was sent").format(node=error.machine_label)


def changed_key_layout(error: HostKeyChanged) -> QLayout:
    """Build the explanation of a changed key, with both fingerprints and the commands to check and remove it."""
    items: list[QWidget | int] = [Label(str(error), "strong", wrap=True, selectable=True)]
    items.append(Label(error.hint, "body", "text_secondary", wrap=True, selectable=True))
    if error.stored_fingerprint:
        detail = _("Stored in line {line} of {file}").format(line=error.line, file=error.file)
        items.append(_key_panel(_("Stored key"), error.stored_fingerprint, detail))
    if error.presented_fingerprint:
        items.append(_key_panel(_("Key presented now"), error.presented_fingerprint, error.key_type))
    if command := remove_key_command(error):
        items += [4, Label(_("To verify, run this on the machine's own console:"), "strong", wrap=True)]
        items.append(CopyableLine(fingerprint_command(error.key_type), "#"))
        items.append(
            Label(_("If the command prints the new key, remove the old one on this workstation:"), "strong", wrap=True)
        )
        items.append(CopyableLine(command, "$"))
    return col(*items)


def _key_panel(title: str, fingerprint: str, detail: str) -> Panel:
    head = row(
        Label(title, "label", "text_secondary"),
        fixed_space(8),
        stretched(ElidedLabel(detail, "caption", "text_muted", elide_middle=True), factor=999),
        FLEXIBLE_SPACE,
    )
    return Panel(col(head, fingerprint_line(fingerprint), gap=6, margins=(14, 10, 14, 12)), radius=8)


def show_changed_key_dialog(
    error: HostKeyChanged, profile: Profile, parent: QWidget, on_retry: Callable[[], object]
) -> HostKeyChangedDialog:
    """Explain why the connection was refused. `on_retry` is called if the user wants to try again."""
    dialog = HostKeyChangedDialog(error, profile, parent)
    dialog.accepted.connect(on_retry)
    dialog.finished.connect(dialog.deleteLater)
    dialog.open()
    return dialog


class HostKeyPrompter(QObject):
    """Shows the host key dialogs of one open cluster.

    Call `start()` after creating `SshNodes` and `close()` before closing it. Each key is prompted for only once; call
    `allow_new_prompts(node)` before a `retry_now` that the user requested.

    Attributes:
        unknown_keys_dialog: The open dialog for unknown keys, or None.
        changed_key_dialog: The open dialog for a changed key, or None.
    """

    rebuild_requested = Signal(str)  # the node
    _key_error = Signal(object)  # the only signal that crosses threads

    def __init__(self, nodes: SshNodes, profile: Profile, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._nodes = nodes
        self._profile = profile
        self._jobs = jobs
        self._window = window
        self._asked: set[tuple[str, str]] = set()
        self._unsubscribe: Callable[[], None] = lambda: None
        self._queued: list[HostKeyUnknown] = []
        self.unknown_keys_dialog: HostKeyDialog | None = None
        self.changed_key_dialog: HostKeyChangedDialog | None = None
        self._batch_timer = single_shot_timer(self, BATCH_DELAY_MS, self._prompt_for_queued)
        self._key_error.connect(self._on_error, Qt.ConnectionType.QueuedConnection)

    def start(self) -> None:
        """Start watching the connections, including those that have already failed."""
        self._unsubscribe = self._nodes.add_connection_listener(self._on_link)
        for name in self._nodes:
            self._on_link(name, self._nodes.link_info(name))

    def close(self) -> None:
        self._unsubscribe()
        self._batch_timer.stop()
        for dialog in (self.unknown_keys_dialog, self.changed_key_dialog):
            if dialog is not None:
                dialog.reject()

    def allow_new_prompts(self, node: str = "") -> None:
        """Allow new prompts for one node, or for all nodes."""
        others = set(self._nodes) - {node} if node else set()  # jump hosts are prompted for again with any node
        self._asked = {key for key in self._asked if key[0] in others}

    def _on_link(self, _node: str, info: LinkInfo) -> None:
        """Forward a host key error to the GUI thread. Called in any thread."""
        if isinstance(info.error, HostKeyUnknown | HostKeyChanged):
            with contextlib.suppress(RuntimeError):  # the Qt object was deleted in the meantime
                self._key_error.emit(info.error)

    @Slot(object)
    def _on_error(self, error: HostKeyUnknown | HostKeyChanged) -> None:
        key = (
            error.machine_label,
            error.fingerprint if isinstance(error, HostKeyUnknown) else error.presented_fingerprint,
        )
        if key in self._asked:
            return
        self._asked.add(key)
        if isinstance(error, HostKeyChanged):
            self._explain_changed_key(error)
        elif self.unknown_keys_dialog is not None:
            self.unknown_keys_dialog.add(error)
        else:
            self._queued.append(error)
            self._batch_timer.start()

    def _explain_changed_key(self, error: HostKeyChanged) -> None:
        if self.changed_key_dialog is not None:  # one dialog at a time; the other errors are shown at their nodes
            self._asked.discard((error.machine_label, error.presented_fingerprint))
            return
        self.changed_key_dialog = show_changed_key_dialog(
            error, self._profile, self._window, partial(self._on_retry, error.node)
        )
        self.changed_key_dialog.finished.connect(lambda: setattr(self, "changed_key_dialog", None))
        self.changed_key_dialog.rebuild_button.setVisible(bool(error.key_base64) and not error.jump_host)
        self.changed_key_dialog.rebuild_button.clicked.connect(lambda: self.rebuild_requested.emit(error.node))
        if error.key_base64:
            self.changed_key_dialog.offer_to_trust(partial(self._trust_changed_key, error))

    def _trust_changed_key(self, error: HostKeyChanged) -> None:
        def replace_and_reconnect() -> None:
            self._nodes.replace_host_key(error)
            self._nodes.retry_now(None if error.jump_host else error.node)

        self._jobs.submit_unlisted(
            self._window, replace_and_reconnect, on_done=lambda _none: None, on_failed=partial(show_error, self._window)
        )

    def _on_retry(self, node: str) -> None:
        self.allow_new_prompts(node)
        self._nodes.retry_now(node)

    def _prompt_for_queued(self) -> None:
        errors = self._queued
        self._queued = []
        if not errors or self.unknown_keys_dialog is not None:
            return
        self.unknown_keys_dialog = verify_host_keys(
            errors, self._profile, self._jobs, parent=self._window, save_keys=self._store
        )
        self.unknown_keys_dialog.finished.connect(lambda: setattr(self, "unknown_keys_dialog", None))

    def _store(self, errors: tuple[HostKeyUnknown, ...]) -> None:
        for error in errors:
            self._nodes.accept_host_key(error)
