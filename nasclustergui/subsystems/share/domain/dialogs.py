"""The dialogs that join and leave a domain."""

from functools import partial

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QLineEdit

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.config.domain import DEFAULT_ID_RANGE
from nasclustergui.subsystems.share.domain.faults import find_fault
from nasclustergui.subsystems.share.domain.login_fields import DomainLoginFields
from nasclustergui.subsystems.share.domain.plans import plan_join_domain, plan_leave_domain
from nasclustergui.subsystems.share.domain.read import read_domain_facts
from nasclustergui.subsystems.share.domain.validation import parse_realm
from nasclustergui.subsystems.share.model.domain import DomainFacts, DomainJoinSpec
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.plans.form import message_row
from nasclustergui.ui.widgets.parts import button, side_by_side


class _DomainForm(FormDialog):
    """A form whose plan needs the nodes' view of a domain, which is read in the background."""

    def __init__(self, context: ShareDialogContext, title: str, description: str) -> None:
        super().__init__(title, description, context.profile, QSize(820, 0), context.parent)
        self._state = context.state
        self._reader = context.reader
        self._current_domain = next((node.domain for node in context.state.clustered_nodes if node.domain), "")
        self._facts: dict[str, DomainFacts | NasError] = {}
        self.login_fields = DomainLoginFields(self)

    def _read_facts(self, realm: str) -> None:
        state = self._state
        show = partial(self.show_facts, realm)
        show(InvalidInput(_("Checking the nodes…")))
        self._reader.read(self, lambda manager, job: read_domain_facts(manager.nodes, state, realm, job), show, show)

    def show_facts(self, realm: str, facts: DomainFacts | NasError) -> None:
        self._facts[realm] = facts
        self.refresh()

    def _require_facts(self, realm: str) -> DomainFacts:
        facts = self._facts.get(realm, InvalidInput(_("The domain has not been checked yet.")))
        if isinstance(facts, NasError):
            raise InvalidInput(facts.message_with_hint)
        return facts


class JoinDomainDialog(_DomainForm):
    def __init__(self, context: ShareDialogContext) -> None:
        description = _("All SMB nodes share one computer account. They must use the domain's DNS servers.")
        super().__init__(context, _("Join an Active Directory domain"), description)
        self.domain = QLineEdit(self._current_domain.lower())
        self.organizational_unit = QLineEdit()
        self.id_range = QLineEdit(placeholderText="" if self._current_domain else DEFAULT_ID_RANGE)
        self.updates_dns = QCheckBox(_("Enter the floating addresses in the domain's DNS"))
        self.updates_dns.setChecked(True)
        self.reuses_account = QCheckBox(_("Use an existing computer account"))
        self.check_button = button(_("Check domain"), icon="refresh-cw", on_click=self._check)
        self.success_row = message_row(Severity.OK, _("DNS, ports and clocks have passed the check on all nodes"), "")
        self.revalidate_on_change(self.updates_dns, self.reuses_account)
        self.domain.editingFinished.connect(self._check)
        unit_hint = _("Optional. From the top down, such as Servers/Storage.")
        range_hint = _("Optional. The Unix IDs for the domain's accounts.")
        self.build_layout(
            self.add_field("domain", _("Domain"), self.domain),
            self.success_row,
            self.login_fields.widget,
            side_by_side(
                self.add_field("ou", _("Organizational unit"), self.organizational_unit, unit_hint),
                self.add_field("id-range", _("ID range"), self.id_range, range_hint),
            ),
            self.updates_dns,
            self.reuses_account,
            buttons=[self.check_button],
        )
        self.domain.setFocus()
        self._check()

    def _realm(self) -> str:
        """Return "" while the name is not valid."""
        try:
            return parse_realm(self.domain.text())
        except InvalidInput:
            return ""

    def _check(self) -> None:
        if realm := self._realm():
            self._read_facts(realm)

    def refresh(self) -> None:
        super().refresh()
        facts = self._facts.get(self._realm())
        self.success_row.setVisible(isinstance(facts, DomainFacts) and not any(map(find_fault, facts.lookups.values())))

    def make_plan(self) -> Plan:
        facts = self._require_facts(parse_realm(self.domain.text()))
        spec = DomainJoinSpec(
            login=self.login_fields.login(),
            organizational_unit=self.organizational_unit.text().strip(),
            id_range=self.id_range.text().replace(" ", ""),
            updates_dns=self.updates_dns.isChecked(),
            reuses_account=self.reuses_account.isChecked(),
        )
        return plan_join_domain(self._state, facts, spec, self._cluster_name)


class LeaveDomainDialog(_DomainForm):
    def __init__(self, context: ShareDialogContext) -> None:
        title = _("Leave the domain {domain}").format(domain=context.state.domain)
        super().__init__(context, title, _("Afterwards, only local SMB users can log in."))
        self.deletes_account = QCheckBox(_("Delete the computer account"))
        self.deletes_account.setChecked(True)
        self.deletes_account.toggled.connect(self.login_fields.widget.setEnabled)
        self.revalidate_on_change(self.deletes_account)
        self.build_layout(self.deletes_account, self.login_fields.widget)
        self._read_facts(self._current_domain)

    def make_plan(self) -> Plan:
        login = self.login_fields.login() if self.deletes_account.isChecked() else None
        return plan_leave_domain(self._state, self._require_facts(self._current_domain), login, self._cluster_name)
