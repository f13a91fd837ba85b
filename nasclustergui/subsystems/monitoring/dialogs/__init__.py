"""Monitoring dialogs. Each one produces a plan."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.monitoring.manager import MonitoringManager
from nasclustergui.subsystems.monitoring.model import MonitoringState
from nasclustergui.ui.dialogs import form

MonitoringDialogContext = form.DialogContext[MonitoringState, MonitoringManager]


def parse_node_names(profile: Profile, text: str) -> tuple[str, ...]:
    """Parse a list of node names separated by commas or spaces. Raises InvalidInput for an unknown node."""
    names = tuple(dict.fromkeys(text.replace(",", " ").split()))
    if unknown := [name for name in names if profile.node(name) is None]:
        raise InvalidInput(_("There is no node {node}.").format(node=unknown[0]), field="nodes")
    return names
