"""Samba's tables of open files, which can stay on each node while all shares are on failover volumes.

In CTDB, two of three opens wait for another node. Samba opens the tables when it starts.
"""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Resolution, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.guards import require_all_members
from nasclustergui.subsystems.share.model.state import LOCAL_LOCKS_PARAMETER, ShareState

_TABLES = ("locking.tdb", "brlock.tdb", "leases.tdb", "smbxsrv_open_global.tdb")
LOCAL_LOCK_PARAMETERS = {**{f"ctdb:{table}": "no" for table in _TABLES}, LOCAL_LOCKS_PARAMETER: "yes"}


def clustered_lock_steps(state: ShareState, admin_node: str) -> LifecycleSteps:
    """Return what must precede a share that several nodes serve. The registry overrides smb.conf."""
    from nasclustergui.subsystems.share.samba.steps import global_parameter_step

    if not state.has_local_locks:
        return LifecycleSteps()
    steps: list[Step] = [global_parameter_step(admin_node, f"ctdb:{table}", old="no", new="yes") for table in _TABLES]
    title = _("Restart {unit}").format(unit="smbd")
    running = (node.name for node in require_all_members(state) if node.smbd_running)
    steps += (unit_step(node, title, UnitVerb.RESTART, "smbd", risk=Risk.CAUTION) for node in running)
    # Last, so that a plan that was interrupted restarts Samba when it is made again.
    steps.append(global_parameter_step(admin_node, LOCAL_LOCKS_PARAMETER, old="yes", new="no"))
    text = _(
        "The nodes must now share their locks. All SMB clients reconnect, "
        "and shares on failover volumes become slower with small files."
    )
    return LifecycleSteps(tuple(steps), (Consequence(Severity.WARN, _("Samba restarts on all nodes"), text),))


def local_lock_problems(state: ShareState) -> Iterator[Problem]:
    shares = (share for share in state.shares if share.is_cluster_wide and not share.share_volume.has_holder)
    names = [share.name for share in shares if not share.is_read_only_for_all]
    if names and state.has_local_locks:
        advice = _("Delete these shares, and create them in this application, which makes the nodes share their locks.")
        yield Problem(
            key="share/smb/local-locks",
            severity=Severity.CRITICAL,
            title=_("The nodes do not share their locks for these SMB shares: {shares}").format(
                shares=summarize_names(names)
            ),
            text=_("Clients on different nodes can change the same file at once, which corrupts it."),
            advice=(advice,),
            action=Action("share.smb", subject=names[0], label=_("Show share")),
            resolution=Resolution.MANUAL,
        )
