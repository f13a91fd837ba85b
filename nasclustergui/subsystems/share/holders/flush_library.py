"""The library with which Samba and NFS-Ganesha flush each change to a failover volume before they confirm it."""

from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.events import Action, Problem, Resolution, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_script
from nasclustergui.machines.programs.catalog import FAILOVER_AGENT
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UNIT_TIMEOUT
from nasclustergui.subsystems.share.model.state import ShareState

_LIBRARIES = ("/var/cache/nascluster-volume/samba.so", "/var/cache/nascluster-volume/ganesha.so")


def build_libraries_step(node: str) -> Step:
    """The agent must be installed. smbd loads its library at its next start."""
    command = shell(load_script("failover", "build_libraries.sh"), FAILOVER_AGENT.main_file, timeout=UNIT_TIMEOUT)
    step = Step(_("Make Samba and NFS flush each change to a failover volume"), node, command, driver="nodes")
    return step.with_postconditions(command_succeeds(_("The libraries exist"), Command(("ls", *_LIBRARIES))))


def flush_problems(state: ShareState) -> Iterator[Problem]:
    agents = (entry for volume in state.failover_volumes.values() for entry in volume.agents.items())
    nodes = sorted({node for node, agent in agents if not agent.flushes_changes})
    if nodes:
        text = _("Samba on {nodes} confirms them before they are in Ceph.").format(nodes=summarize_names(nodes))
        yield Problem(
            key="share/failover-flush",
            severity=Severity.WARN,
            title=_("A crash can lose closed files on failover volumes"),
            text=text,
            advice=(_("Run “cluster upgrade”, or enforce it on the Drift page."),),
            action=Action("cluster.update", subject="", label=_("Update cluster…")),
            resolution=Resolution.MANUAL,
        )
