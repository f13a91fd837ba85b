"""The plan that switches on the manager's Prometheus module."""

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.dashboards import METRICS_PORT
from nasclustergui.subsystems.ceph.metrics.checks import ServesMetrics
from nasclustergui.subsystems.ceph.model import DRIVER, CephState

MANAGER_RESTART_TIMEOUT = 180.0  # Seconds


@rebuildable_from_fresh_state
def plan_enable_metrics(state: CephState, cluster: str) -> Plan:
    if state.serves_metrics:
        raise AlreadyInEffect(_("The manager already serves metrics."))
    title = _("Enable Ceph's Prometheus module")
    command = commands.ceph(state.profile, "mgr", "module", "enable", "prometheus")
    served = ServesMetrics().as_postcondition(_("The manager serves metrics"), timeout=MANAGER_RESTART_TIMEOUT)
    access = _("Anyone who reaches port {port} of a manager can read the metrics").format(port=METRICS_PORT)
    return Plan(
        title=title,
        cluster=cluster,
        steps=(Step(title, state.admin_node, command, DRIVER).with_postconditions(served),),
        locked_resources=("ceph/manager",),
        consequences=(Consequence(Severity.INFO, access, _("The managers restart. Clients are not affected.")),),
        undo_text=_("Run “ceph mgr module disable prometheus”."),
    )
