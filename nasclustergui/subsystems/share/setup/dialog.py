"""The dialog that sets up clustered SMB, or adds nodes to it."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QComboBox, QGridLayout, QLineEdit, QWidget

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.domain.login_fields import DomainLoginFields
from nasclustergui.subsystems.share.model.domain import DomainJoinSpec
from nasclustergui.subsystems.share.setup.domain import must_join_text
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec, SmbSetupFacts
from nasclustergui.subsystems.share.setup.plans import plan_set_up_smb
from nasclustergui.subsystems.share.setup.read import read_facts_for_plan
from nasclustergui.subsystems.share.setup.validation import split_addresses
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, as_widget, col, side_by_side, stretched

_NODE_COLUMNS = 4


class SmbSetupDialog(PlanForm):
    """Reads the nodes when it opens. The settings of an existing cluster are shown, but cannot be changed."""

    def __init__(self, profile: Profile, reader: BackgroundReader[Session], parent: QWidget) -> None:
        super().__init__(
            title=_("Set up clustered SMB"),
            description=_("The nodes act as one Samba server. If one fails, CTDB moves its addresses to the others."),
            profile=profile,
            size=QSize(720, 660),
            parent=parent,
        )
        self.facts: SmbSetupFacts | None = None
        self._unavailable_reason = _("Checking the nodes…")
        self.volume = QComboBox()
        self.addresses = QLineEdit()
        self.name = QLineEdit()
        self.workgroup = QLineEdit()
        self.nodes = {node.name: QCheckBox(node.name.replace("&", "&&")) for node in profile.nodes}
        self.login_fields = DomainLoginFields(self)
        self.updates_dns = QCheckBox(_("Enter the floating addresses in the domain's DNS"))
        self.updates_dns.setChecked(True)
        self._build()
        reader.read(self, read_facts_for_plan, self.show_facts, self._on_failed)

    def _build(self) -> None:
        names = side_by_side(
            self.add_field("volume", _("Volume for the CTDB lock"), self.volume),
            self.add_field("name", _("NetBIOS name"), self.name),
            self.add_field("workgroup", _("Windows workgroup"), self.workgroup),
        )
        hint = _("Unused addresses in the clients' network, separated by commas. One per node spreads the load.")
        self._settings = as_widget(
            col(self.add_field("addresses", _("Floating addresses"), self.addresses, hint), names, gap=12)
        )
        grid = QGridLayout()
        for index, choice in enumerate(self.nodes.values()):
            grid.addWidget(choice, *divmod(index, _NODE_COLUMNS))
        self.revalidate_on_change(*self.nodes.values(), self.updates_dns)
        self._domain_note = Label("", "strong", wrap=True)
        self._domain = as_widget(col(self._domain_note, self.login_fields.widget, self.updates_dns, gap=12))
        self._form = as_widget(
            col(
                self._settings,
                Label(_("Nodes"), "strong"),
                grid,
                self._domain,
                self.consequences_panel,
                FLEXIBLE_SPACE,
                gap=12,
            )
        )
        self._form.setEnabled(False)
        self.build_layout(stretched(self._form))

    def show_facts(self, facts: SmbSetupFacts) -> None:
        defaults = facts.default_spec
        started = [name for name, volume in facts.volumes.items() if volume.is_started]
        started.sort(key=lambda name: not facts.volumes[name].tolerates_failure)
        if not started and not facts.ctdb_members:
            self._on_failed(InvalidInput(next(iter(facts.errors.values()), _("Create and start a volume first."))))
            return
        self.volume.addItems([defaults.volume] if facts.ctdb_members else started)
        self.addresses.setText(", ".join(defaults.addresses))
        self.name.setText(defaults.name)
        self.workgroup.setText(defaults.workgroup)
        for name, choice in self.nodes.items():
            choice.setChecked(name in defaults.nodes)
        for member in facts.ctdb_members:
            self.nodes[member.name].setEnabled(False)
        self._form.setEnabled(True)
        self._settings.setEnabled(not facts.ctdb_members)
        self.addresses.setFocus()
        self.facts = facts
        self.refresh()

    def _on_failed(self, error: NasError) -> None:
        self._unavailable_reason = error.message_with_hint
        self.refresh()

    def refresh(self) -> None:
        super().refresh()
        nodes = self.facts.nodes.values() if self.facts and not self.facts.ctdb_members else ()
        selected = (node.share_node for node in nodes if self.nodes[node.name].isChecked())
        member = next((node for node in selected if node.is_domain_member), None)
        self._domain.setVisible(member is not None)
        self._domain_note.set_text(must_join_text(member) if member else "")

    def make_plan(self) -> Plan:
        if self.facts is None:
            raise InvalidInput(self._unavailable_reason)
        spec = SmbClusterSpec(
            volume=self.volume.currentText(),
            addresses=split_addresses(self.addresses.text()),
            nodes=tuple(name for name, choice in self.nodes.items() if choice.isChecked()),
            name=self.name.text().strip(),
            workgroup=self.workgroup.text().strip(),
        )
        if not spec.nodes:
            raise InvalidInput(_("Select at least one node."))
        join = DomainJoinSpec(self.login_fields.login(), updates_dns=self.updates_dns.isChecked())
        return plan_set_up_smb(self.facts, spec, join)
