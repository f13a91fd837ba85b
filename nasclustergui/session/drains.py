"""Prevents placing new bricks on drained nodes."""

from collections.abc import Iterable

from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.session import Session


def reject_drained_nodes(session: Session, nodes: Iterable[str]) -> None:
    """Raise InvalidInput if one of the nodes is drained. If that cannot be determined, print a notice."""
    drained: dict[str, str] = {}
    for subsystem in configured_subsystems(session.profile):
        if subsystem.has_drains:
            try:
                state = run_without_progress(_("Check for drained nodes"), session.require_manager(subsystem).read)
            except NasError as error:
                print_stderr(_("Could not check whether a node is drained: {reason}").format(reason=error))
            else:
                drained |= subsystem.drained_nodes(state)
    for node in nodes:
        if node in drained:
            text = _("{node} is drained, so nothing new can be placed on it.").format(node=node)
            hint = _("{note} Undrain it first: nasclustergui node undrain {node}")
            raise InvalidInput(text, field="bricks", hint=hint.format(note=drained[node], node=node))
