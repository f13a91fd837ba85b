"""Plan to let clients start programs from a share."""

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.share.config.parameters import ALLOW_EXECUTE, COMMON_FILE_MODES, has_former_file_modes
from nasclustergui.subsystems.share.guards import require_admin_node, require_registry_share
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.samba.steps import share_parameter_step


@rebuildable_from_fresh_state
def plan_allow_programs(state: ShareState, name: str, cluster: str) -> Plan:
    """Raises AlreadyInEffect, InvalidInput or NotFound."""
    share = require_registry_share(state, name)
    node = require_admin_node(state).name
    wanted = {ALLOW_EXECUTE: "yes"}
    consequences = [
        Consequence(Severity.INFO, _("Whoever can read a program in the share can start it")),
        Consequence(Severity.INFO, _("SMB clients get the new settings when they reconnect")),
    ]
    if has_former_file_modes(share.parameters):
        wanted |= COMMON_FILE_MODES
        title = _("New files look executable over NFS and on the nodes")
        consequences.append(Consequence(Severity.INFO, title, _("Existing files keep their modes.")))
    changes = {parameter: value for parameter, value in wanted.items() if share.parameters.get(parameter) != value}
    if not changes:
        raise AlreadyInEffect(_("The share already has these settings."))
    title = _("Allow programs in share {name}").format(name=share.name)
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(share_parameter_step(node, share, parameter, value) for parameter, value in changes.items()),
        consequences=tuple(consequences),
        undo_text=_("Undo “{title}” in the audit log.").format(title=title),
        locked_resources=("share/smb",),
        icon="play",
        rollback_on_failure=True,
    )
