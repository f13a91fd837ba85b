"""Bring back the settings of [global] that the application manages, and name the others. No I/O."""

from collections.abc import Iterator
from contextlib import suppress

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, bullet_list
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.announcements.model import ANNOUNCE_PARAMETER, AnnouncerFacts
from nasclustergui.subsystems.share.config.parameters import is_required
from nasclustergui.subsystems.share.guards import require_admin_node
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.shares import parse_smb_bool
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.parse.config import inherited_parameters
from nasclustergui.subsystems.share.recovery.saved import SavedServer
from nasclustergui.subsystems.share.samba.steps import global_parameter_step
from nasclustergui.subsystems.share.server.plans import plan_change_smb_server

_SIGNING = "server signing"
_MACOS_ACLS = "fruit:nfs_aces"
_COVERED_PREFIXES = (
    _SIGNING,
    _MACOS_ACLS,
    "nascluster:",
    "debug uid",  # The change log sets it.
    "idmap config",
    "realm",
    "security",
    "server role",
    "workgroup",
)


def server_setting_steps(state: ShareState, saved: SavedServer, announcer: AnnouncerFacts) -> LifecycleSteps:
    """Nothing is turned off that the new cluster has turned on."""
    node = require_admin_node(state)
    former = saved.global_parameters
    steps = []
    consequences: list[Consequence] = []
    if _MACOS_ACLS in former and _MACOS_ACLS not in node.global_parameters:
        steps.append(global_parameter_step(node.name, _MACOS_ACLS, old="yes", new=former[_MACOS_ACLS]))
    with suppress(AlreadyInEffect):
        plan = plan_change_smb_server(
            state,
            announcer,
            cluster="",
            require_signing=is_required(former.get(_SIGNING, "")) or None,
            announce=parse_smb_bool(former.get(ANNOUNCE_PARAMETER, "")) or None,
        )
        steps += plan.steps
        consequences += plan.consequences
    if others := bullet_list(_other_settings(node, saved)):
        consequences.append(Consequence(Severity.WARN, _("These settings of Samba are not restored"), others))
    return LifecycleSteps(tuple(steps), tuple(consequences))


def _other_settings(node: ShareNode, saved: SavedServer) -> Iterator[str]:
    in_shares = inherited_parameters(saved.global_parameters)
    for name, value in saved.global_parameters.items():
        is_covered = name in in_shares or name.startswith(_COVERED_PREFIXES)
        if not is_covered and node.global_parameters.get(name, "").lower() != value.lower():
            yield f"{name} = {value}"
    yield from (f"include = {file}" for file in saved.included_files)
