"""Keep needrestart from restarting the cluster's services, as it does after unattended upgrades since Ubuntu 24.04."""

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.files import replace_file_step
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.remote.node import Node

EXCLUSIONS_FILE = "/etc/needrestart/conf.d/nascluster.conf"
_PRINT_IF_MISSING = '[ ! -e /etc/needrestart/needrestart.conf ] || [ -e "$1" ] || echo @missing; echo @end'


def lacks_exclusions(node: Node, job: Job) -> bool:
    """Return whether the node has needrestart, but not the file. The administrator may edit it. Raises NasError."""
    return "missing" in run_tagged_script(node, job, _PRINT_IF_MISSING, EXCLUSIONS_FILE)


def exclusions_step(node: str) -> Step:
    title = _("Keep needrestart from restarting the cluster's services")
    return replace_file_step(node, title, EXCLUSIONS_FILE, resource_text("packages", "needrestart.conf"), mode="644")
