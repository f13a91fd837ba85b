"""The library with which Samba and NFS-Ganesha flush each change to a failover volume before they confirm it."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Resolution, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.programs.catalog import FAILOVER_AGENT
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UNIT_TIMEOUT
from nasclustergui.subsystems.share.model import ShareState

_SAMBA_HAS_LIBRARY = """pid=$(systemctl show --property=MainPID --value smbd)
[ "$pid" = 0 ] || grep -q ' /var/cache/nascluster-volume/samba.so$' "/proc/$pid/maps\""""
_LOAD_LIBRARY = f"""/usr/bin/python3 -IBXutf8 "$1" build-libraries || exit
{_SAMBA_HAS_LIBRARY} || systemctl try-restart smbd 'nascluster-nfs@*.service'"""


def flush_library_step(node: str) -> Step:
    """The agent must be installed, and systemd reloaded."""
    command = shell(_LOAD_LIBRARY, FAILOVER_AGENT.main_file, timeout=UNIT_TIMEOUT)
    step = Step(_("Make Samba and NFS flush each change to a failover volume"), node, command, driver="nodes")
    return step.with_postconditions(command_succeeds(_("Samba has loaded the library"), shell(_SAMBA_HAS_LIBRARY)))


def samba_restart_consequence() -> Consequence:
    text = _("It must load a library for failover volumes. SMB clients reconnect, and can lose unsaved work.")
    return Consequence(Severity.WARN, _("Samba restarts on each node in turn"), text)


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
