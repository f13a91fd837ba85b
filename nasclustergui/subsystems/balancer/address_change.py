"""Replace a node's address in HAProxy's servers and listeners, and in keepalived's unicast peers."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence
from nasclustergui.machines.references import ServiceFiles
from nasclustergui.machines.units import UnitVerb
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.addresses import AddressChange, ChangeSteps, NameChange

_HAPROXY = ServiceFiles(("/etc/haproxy/*.cfg",), ("haproxy",), UnitVerb.RELOAD)
_KEEPALIVED = ServiceFiles(("/etc/keepalived/*.conf",), ("keepalived",), UnitVerb.RELOAD)
_ROLLBACK_UNIT = "nascluster-haproxy-trial"


def read_address_steps(cluster: Cluster, change: AddressChange, job: Job) -> ChangeSteps:
    affected = [references for references in change.references if references.files(*_HAPROXY.files)]
    if any(_ROLLBACK_UNIT in references.units for references in affected):
        raise InvalidInput(_("Confirm or revert HAProxy's pending configuration first."))
    text = _("Runtime changes, such as drained servers, are lost.")
    consequences = [Consequence(Severity.WARN, _("HAProxy is reloaded"), text)] if affected else []
    return ChangeSteps(services=[_HAPROXY, _KEEPALIVED], consequences=consequences)


def read_rename_steps(cluster: Cluster, change: NameChange, job: Job) -> ChangeSteps:
    """Change nothing: the name of a server is only a label."""
    return ChangeSteps()
