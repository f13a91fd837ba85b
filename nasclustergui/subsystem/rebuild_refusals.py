"""What several subsystems say when they cannot restore their part of a node."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystem.rebuild import RebuildSteps, RebuildTarget, rebuild_obstacle


def left_to_administrator(subsystem: str, reason: str) -> RebuildSteps:
    """Leave something out that a later run accepts once it runs."""
    advice = _("Set it up on the machine by hand, and then run this plan again.")
    return RebuildSteps(left_out=(rebuild_obstacle(subsystem, reason, advice),))


def require_address(target: RebuildTarget, former_address: str, service: str) -> str:
    """Return the machine's address for a service. Raises InvalidInput if a rebuilt node lacks its former one."""
    address = target.closest_address(former_address)
    if address != former_address and not target.is_replacement:
        text = _("{service} knows {node} as {address}, but the machine does not have that address.")
        text = text.format(service=service, node=target.machine.name, address=former_address)
        raise InvalidInput(text, hint=_("Configure its network first."))
    return address
