"""The dialogs that ask for new addresses or a new name."""

from collections.abc import Callable

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QGridLayout, QLineEdit, QWidget

from nasclustergui.cluster.addresses.plans import plan_change_addresses, plan_rename_node
from nasclustergui.cluster.addresses.read import read_address_facts, read_rename_facts
from nasclustergui.cluster.addresses.validation import check_new_name, complete_moves
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.session.session import Session
from nasclustergui.subsystem.addresses import AddressMove
from nasclustergui.ui.dialogs.form import ValidatingDialog
from nasclustergui.ui.dialogs.submission import submit_plan
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label

_Planner = Callable[[Session, Job], Plan]


class _NodeChangeDialog(ValidatingDialog):
    """Reads the nodes only when it is accepted, so that no half-typed address is contacted."""

    def __init__(
        self, title: str, description: str, profile: Profile, reader: BackgroundReader[Session], parent: QWidget
    ) -> None:
        super().__init__(title, description, profile, QSize(720, 0), parent)
        self._cluster_profile = profile
        self._reader = reader
        self._job: Job | None = None
        self.error_label = Label("", "body", "critical", wrap=True)
        self.finished.connect(self._cancel_reading)

    def planner(self) -> _Planner:
        """Return the function that reads the nodes and plans for the current input. Raises InvalidInput."""
        raise NotImplementedError

    def create_edit(self, name: str, text: str = "") -> QLineEdit:
        edit = QLineEdit(text)
        edit.setAccessibleName(name)
        edit.textChanged.connect(self._cancel_reading)
        return edit

    def validation_error(self) -> str:
        try:
            self.planner()
        except InvalidInput as error:
            return error.message_with_hint
        return _("Checking the nodes…") if self._job else ""

    def accept(self) -> None:
        if self.validation_error():
            return

        def finish(result: Plan | NasError) -> None:
            if self._job is job:
                self._show_result(result)

        job = self._job = self._reader.read(self, self.planner(), finish, finish)
        self.refresh()

    def _show_result(self, result: Plan | NasError) -> None:
        self._job = None
        if isinstance(result, Plan):
            self.refresh()
            submit_plan(self, result)
        else:
            self.error_label.set_text(result.message_with_hint if isinstance(result, NasError) else repr(result))
            self.refresh()
            self.fit_to_content()

    def _cancel_reading(self) -> None:
        if self._job:
            self._job.cancel()
        self._job = None
        self.error_label.set_text("")
        self.refresh()


class ChangeAddressDialog(_NodeChangeDialog):
    def __init__(self, node: str, profile: Profile, reader: BackgroundReader[Session], parent: QWidget) -> None:
        description = _("Enter the addresses that the machines already have. Their network settings are not changed.")
        super().__init__(_("Change node addresses"), description, profile, reader, parent)
        self.old_edits: dict[str, QLineEdit] = {}
        self.new_edits: dict[str, QLineEdit] = {}
        grid = QGridLayout()
        grid.setSpacing(10)
        old_title = _("Previous address")
        new_title = _("New address")
        for column, title in enumerate((_("Node"), old_title, new_title)):
            grid.addWidget(Label(title, "strong"), 0, column)
        for row, entry in enumerate(profile.nodes, 1):
            name = entry.name
            self.old_edits[name] = self.create_edit(
                f"{name}: {old_title}", entry.host if is_ip_address(entry.host) else ""
            )
            self.new_edits[name] = self.create_edit(f"{name}: {new_title}")
            for column, widget in enumerate((Label(name), self.old_edits[name], self.new_edits[name])):
                grid.addWidget(widget, row, column)
        hint = _("If a node has moved in several networks, separate its addresses with commas.")
        self.build_layout(grid, Label(hint, "caption", "text_secondary", wrap=True), self.error_label, FLEXIBLE_SPACE)
        if node in self.new_edits:
            self.new_edits[node].setFocus()

    def planner(self) -> _Planner:
        requested: list[AddressMove] = []
        for node, new_edit in self.new_edits.items():
            old, new = (edit.text().replace(",", " ").split() for edit in (self.old_edits[node], new_edit))
            if new and len(old) != len(new):
                raise InvalidInput(_("Enter one previous address for each new address of {node}.").format(node=node))
            requested += (AddressMove(node, *pair) for pair in zip(old, new, strict=False))
        if not requested:
            raise InvalidInput(_("Enter a new address."))
        moves = complete_moves(self._cluster_profile, requested)
        return lambda session, job: plan_change_addresses(read_address_facts(session, moves, job))


class RenameNodeDialog(_NodeChangeDialog):
    def __init__(self, node: str, profile: Profile, reader: BackgroundReader[Session], parent: QWidget) -> None:
        description = _(
            "Changes the name in the profile, the heartbeat, the monitoring and the logs, and the host name."
        )
        super().__init__(_("Rename {node}").format(node=node), description, profile, reader, parent)
        self._node = node
        self.name_edit = self.create_edit(_("New name"))
        self.build_layout(Field(_("New name"), self.name_edit), self.error_label, FLEXIBLE_SPACE)

    def planner(self) -> _Planner:
        old = self._node
        new = self.name_edit.text().strip()
        if not new:
            raise InvalidInput(_("Enter a name."))
        check_new_name(self._cluster_profile, old, new)
        return lambda session, job: plan_rename_node(read_rename_facts(session, old, new, job))
