"""Build plan steps that run Ceph's tools on the node that answered the last reading."""

from collections.abc import Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.commands import STEP_TIMEOUT
from nasclustergui.subsystems.ceph.model import DRIVER, CephState


def restart_command(unit: str, *, timeout: float) -> Command:
    """Ceph's units allow only three starts in half an hour, so their count is reset."""
    return shell('systemctl reset-failed "$1"; systemctl restart "$1"', unit, timeout=timeout)


def ceph_step(
    state: CephState, title: str, arguments: Sequence[str], *, risk: Risk = Risk.SAFE, undo: Sequence[str] = ()
) -> Step:
    command = commands.ceph(state.profile, *arguments, timeout=STEP_TIMEOUT)
    return admin_step(state, title, command, risk=risk, undo=commands.ceph(state.profile, *undo) if undo else None)


def rbd_step(
    state: CephState,
    title: str,
    arguments: Sequence[str],
    *,
    risk: Risk = Risk.SAFE,
    undo: Sequence[str] = (),
    timeout: float = STEP_TIMEOUT,
) -> Step:
    command = commands.rbd(state.profile, *arguments, timeout=timeout)
    return admin_step(state, title, command, risk=risk, undo=commands.rbd(state.profile, *undo) if undo else None)


def admin_step(
    state: CephState, title: str, command: Command, *, risk: Risk = Risk.SAFE, undo: Command | None = None
) -> Step:
    undo_text = _("Can be undone") if undo else ""
    if risk is Risk.DESTRUCTIVE:
        undo_text = _("Cannot be undone")
    return Step(
        title, node=state.admin_node, command=command, driver=DRIVER, risk=risk, undo_command=undo, undo_text=undo_text
    )
