"""The dialog that names the clients that may connect to Ceph."""

from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.ceph.form import CephDialogContext, CephForm
from nasclustergui.subsystems.ceph.safeguards.plans import initial_filter, plan_ceph_access, require_own_cluster
from nasclustergui.subsystems.ceph.safeguards.port_filter import CephAccessFacts


class CephAccessDialog(CephForm):
    def __init__(self, context: CephDialogContext) -> None:
        require_own_cluster(context.state)
        description = _("For computers that use RBD or CephFS. Nodes and SMB, NFS or S3 clients need no entry.")
        super().__init__(context, _("Access to Ceph"), description)
        self._facts: CephAccessFacts | NasError = InvalidInput(_("Checking the nodes…"))
        self._listed: tuple[str, ...] = ()
        self.clients = QLineEdit()
        self.clients.setEnabled(False)
        self.build_form(self.add_field("clients", _("Clients"), self.clients, _("For example 192.168.1.0/24.")))
        reading = context.reader.read(
            self, lambda manager, job: manager.read_access_facts(job), self.show_facts, self.show_facts
        )
        self.finished.connect(lambda _result: reading.cancel())

    def show_facts(self, facts: CephAccessFacts | NasError) -> None:
        self._facts = facts
        if isinstance(facts, CephAccessFacts):
            self._listed = initial_filter(facts).clients
            self.clients.setText(", ".join(self._listed))
            self.clients.setEnabled(True)
            self.clients.setFocus()
        self.refresh()

    def make_plan(self) -> Plan:
        """Plan only the differences, so that another administrator's changes are kept."""
        if isinstance(self._facts, NasError):
            raise self._facts
        entered = self.clients.text().replace(",", " ").split()
        allow = tuple(client for client in entered if client not in self._listed)
        deny = tuple(client for client in self._listed if client not in entered)
        return plan_ceph_access(self._facts, self._cluster_name, allow=allow, deny=deny)
