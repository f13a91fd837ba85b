"""The dialogs that create, grow, move and delete a failover volume."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QLineEdit, QWidget

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import format_size
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.dialogs import FactsForm
from nasclustergui.subsystems.share.domain.login_fields import DomainLoginFields
from nasclustergui.subsystems.share.domain.volume_names import plan_register_volume_name
from nasclustergui.subsystems.share.failover.move_plans import (
    plan_change_volume_address,
    plan_grow_failover_volume,
    plan_move_failover_volume,
)
from nasclustergui.subsystems.share.failover.plans import plan_create_failover_volume, plan_delete_failover_volume
from nasclustergui.subsystems.share.failover.read import FailoverFacts, read_failover_facts
from nasclustergui.subsystems.share.failover.session import read_creation_facts
from nasclustergui.subsystems.share.holders.placement import move_targets
from nasclustergui.subsystems.share.holders.validation import parse_volume_size
from nasclustergui.subsystems.share.model.failover import FailoverVolumeSpec
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.widgets.fields import combo, side_by_side
from nasclustergui.ui.widgets.parts import Label


def _room_text(size: int) -> str:
    return _("Ceph has room for a volume of at most {size}.").format(size=format_size(size))


class CreateFailoverVolumeDialog(PlanForm):
    """Reads the nodes when it opens. It needs no Shares page, since its plan can also set up clustered SMB."""

    def __init__(self, profile: Profile, reader: BackgroundReader[Session], parent: QWidget) -> None:
        super().__init__(
            title=_("Create failover volume"),
            description=_("One node at a time serves it from Ceph. If that node fails, another takes over."),
            profile=profile,
            size=QSize(760, 620),
            parent=parent,
        )
        self._facts: FailoverFacts | NasError = InvalidInput(_("Checking the nodes…"))
        self.name = QLineEdit()
        self.volume_size = QLineEdit()
        self.address = QLineEdit()
        self.keeps_timeouts = QCheckBox(_("Keep Ceph's timeouts, even if its disks are fast"))
        self._room = Label("", "body", wrap=True)
        note = _("Volumes with the same address are served by one node. With an unused one, another node serves this.")
        self._address_note = Label(note, "body", wrap=True)
        self._address_note.hide()
        self.revalidate_on_change(self.keeps_timeouts)
        fields = side_by_side(
            self.add_field("name", _("Name"), self.name),
            self.add_field("size", _("Size, such as 500GB"), self.volume_size),
            self.add_field("address", _("Floating address"), self.address),
        )
        self.build_form(fields, self._room, self._address_note, self.keeps_timeouts)
        reading = reader.read(self, read_creation_facts, self.show_facts, self.show_facts)
        self.finished.connect(lambda _result: reading.cancel())

    def show_facts(self, facts: FailoverFacts | NasError) -> None:
        self._facts = facts
        if isinstance(facts, FailoverFacts):
            self._room.set_text(_room_text(facts.pool.room_for("")))
            self._address_note.setVisible(bool(facts.state.failover_volumes))
            if not self.address.text():
                self.address.setText(next(iter(facts.shared_addresses), ""))
        self.refresh()

    def make_plan(self) -> Plan:
        if isinstance(self._facts, NasError):
            raise InvalidInput(self._facts.message_with_hint)
        name = self.name.text().strip()
        if not name:
            raise InvalidInput(_("Enter a name."), field="name")
        spec = FailoverVolumeSpec(
            name,
            parse_volume_size(self.volume_size.text()),
            self.address.text().strip(),
            keeps_ceph_timeouts=self.keeps_timeouts.isChecked(),
        )
        return plan_create_failover_volume(self._facts, spec)


class GrowFailoverVolumeDialog(FactsForm[FailoverFacts]):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        size = format_size(context.state.require_failover_volume(name).size)
        title = _("Grow failover volume {volume}").format(volume=name)
        super().__init__(context, title, _("It has {size}, and cannot shrink again.").format(size=size))
        self._name = name
        self.volume_size = QLineEdit()
        self._room = Label("", "body", wrap=True)
        self.build_form(self.add_field("size", _("Size, such as 500GB"), self.volume_size), self._room)
        self.read_facts(read_failover_facts)

    def show_facts(self, facts: FailoverFacts | NasError) -> None:
        if isinstance(facts, FailoverFacts):
            self._room.set_text(_room_text(facts.pool.room_for(self._name)))
        super().show_facts(facts)

    def make_plan(self) -> Plan:
        return plan_grow_failover_volume(self.require_facts(), self._name, parse_volume_size(self.volume_size.text()))


class MoveFailoverVolumeDialog(FormDialog):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        title = _("Move failover volume {volume}").format(volume=name)
        description = _("Its node writes everything out and unmounts it first. Clients then reconnect.")
        super().__init__(title, description, context.profile, QSize(600, 0), context.parent)
        self._state = context.state
        self._name = name
        volume = context.state.require_failover_volume(name)
        retried = [volume.address_node] if volume.address_node and not volume.holder else []
        self.target = combo((node, node) for node in (*move_targets(context.state, volume), *retried))
        self.build_layout(self.add_field("node", _("Move to"), self.target))

    def make_plan(self) -> Plan:
        return plan_move_failover_volume(self._state, self._name, self.target.currentText(), self._cluster_name)


class VolumeAddressDialog(FactsForm[FailoverFacts]):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        title = _("Change the address of failover volume {volume}").format(volume=name)
        super().__init__(context, title, _("Enter an unused address in the clients' network."))
        self._name = name
        self.address = QLineEdit(context.state.require_failover_volume(name).address)
        self.build_form(self.add_field("address", _("Floating address"), self.address))
        self.read_facts(read_failover_facts)

    def make_plan(self) -> Plan:
        return plan_change_volume_address(self.require_facts(), self._name, self.address.text().strip())


class RegisterVolumeNameDialog(FormDialog):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        title = _("Register failover volume {volume} in the domain").format(volume=name)
        description = _("It gets a DNS name of its own, with which clients log in with Kerberos.")
        super().__init__(title, description, context.profile, QSize(760, 0), context.parent)
        self._state = context.state
        self._name = name
        self.login_fields = DomainLoginFields(self)
        self.build_layout(self.login_fields.widget)

    def make_plan(self) -> Plan:
        return plan_register_volume_name(self._state, self._name, self.login_fields.login(), self._cluster_name)


class DeleteFailoverVolumeDialog(FactsForm[FailoverFacts]):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        title = _("Delete failover volume {name}").format(name=name)
        super().__init__(context, title, _("This cannot be undone."))
        self._name = name
        self.build_form()
        self.read_facts(read_failover_facts)

    def make_plan(self) -> Plan:
        return plan_delete_failover_volume(self.require_facts(), self._name)
