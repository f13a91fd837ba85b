"""A summary of the cluster, and the final checks that lead to the plan."""

from collections.abc import Iterator, Sequence

from nasclustergui.cluster.nodes.rows import role_title
from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.workflow import SetupInspection, SetupProposal
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.profile import NodeRole
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.facts import Fact, FactGrid
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Banner, Panel, col
from nasclustergui.window.setup_wizard.findings import FindingsView
from nasclustergui.window.setup_wizard.step import WizardStep


class PlanStep(WizardStep):
    def __init__(self) -> None:
        super().__init__(_("Plan"))
        self.findings = FindingsView()
        self.proposal: SetupProposal | None = None
        self.summary = FactGrid()
        text = _(
            "The cluster has its own certificate authority (CA), whose key is stored encrypted on this workstation. "
            "You are asked for its passphrase during the setup, and again when you add a node or renew certificates."
        )
        passphrase = Banner(DisplayState.INFO, _("Have a passphrase ready"), text)
        self.build_layout(
            "", self.findings, Panel(col(self.summary, margins=(14, 12, 14, 12))), passphrase, FLEXIBLE_SPACE
        )

    def on_enter(self, description: ClusterDescription, inspection: SetupInspection) -> None:
        summary = _summary(description, is_office=self.is_office)
        self.summary.show_facts([Fact(name, value) for name, value in summary if value])

    def show_proposal(self, proposal: SetupProposal) -> None:
        self.proposal = proposal
        if proposal.plan is None:
            text = _("Solve the problems below, then check again.")
            self.findings.show_result(
                DisplayState.CRITICAL, _("The setup cannot start yet"), text, proposal.report.blocking_findings
            )
            return
        count = len(proposal.plan.steps)
        title = ngettext("The plan is ready: {n} step", "The plan is ready: {n} steps", count).format(n=count)
        warnings = [finding for finding in proposal.report.findings if finding.severity >= Severity.UNKNOWN]
        self.findings.show_result(DisplayState.OK, title, _("You can read every command before it runs."), warnings)

    def validate(self, description: ClusterDescription) -> Sequence[InvalidInput]:
        return () if self.proposal and self.proposal.plan else (InvalidInput(_("There is no plan yet.")),)


def _summary(description: ClusterDescription, *, is_office: bool) -> Iterator[tuple[str, str]]:
    services = description.services
    yield _("Cluster name"), description.name
    if is_office and description.machines == description.storage_machines:
        yield _("Machines"), summarize_names(machine.name for machine in description.machines)
    else:
        for role in NodeRole:
            names = (machine.name for machine in description.machines if machine.role is role)
            yield role_title(role), summarize_names(names)
    disk_count = sum(len(machine.disks) for machine in description.machines)
    yield _("Disks"), str(disk_count)
    if volume := description.failover_volume:
        yield _("Failover volume"), ", ".join(filter(None, (volume.name, volume.size)))
    yield _("Storage network"), description.storage.network
    yield _("First volume"), services.volume
    if description.storage.client_networks is not None:
        yield _("Client networks"), ", ".join(description.storage.client_networks) or _("Only the nodes")
    yield _("TLS for GlusterFS"), _("On") if description.storage.tls else ""
    yield _("Virtual IP"), services.virtual_ip
    yield _("Clustered SMB"), ", ".join(description.smb_addresses)
    yield _("Server name"), services.server_name
    yield _("First share"), services.share
    optional = {
        _("Docker Swarm"): services.swarm,
        _("Prometheus"): services.prometheus,
        _("Notifications with a standby node"): services.notifications,
        _("Disk monitoring"): services.disk_monitoring,
        _("Log collection"): services.logs,
    }
    storage = "GlusterFS" if description.uses_gluster else "Ceph"
    yield _("Services"), ", ".join((storage, "etcd", *(name for name, is_chosen in optional.items() if is_chosen)))
