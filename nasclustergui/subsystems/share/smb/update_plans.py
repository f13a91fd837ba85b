"""Plan to give shares the settings that they need today."""

from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.share.config.posix_locking import POSIX_LOCKING
from nasclustergui.subsystems.share.config.recycle_bins import (
    BIN_FILTERS,
    NO_VERSIONS,
    ROOT_PREEXEC,
)
from nasclustergui.subsystems.share.config.versions import SNAPSHOT_DIRECTORY
from nasclustergui.subsystems.share.guards import require_admin_node
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.samba.change_log_steps import prepare_change_log
from nasclustergui.subsystems.share.samba.steps import share_parameter_step
from nasclustergui.subsystems.share.samba.stock_homes import nodes_with_stock_homes, stock_homes_step
from nasclustergui.subsystems.share.smb.consequences import temporary_files_consequence
from nasclustergui.subsystems.share.smb.updates import parameter_updates
from nasclustergui.subsystems.share.versions.consequences import version_update_consequences
from nasclustergui.subsystems.share.versions.steps import missing_version_service_steps

_LONG_PARAMETERS = (
    *BIN_FILTERS,
    NO_VERSIONS,
    ROOT_PREEXEC,
    "full_audit:prefix",
    SNAPSHOT_DIRECTORY,
)  # Too long for a title


@rebuildable_from_fresh_state
def plan_update_share(state: ShareState, name: str, cluster: str) -> Plan:
    """Raises AlreadyInEffect, InvalidInput or NotFound."""
    node = require_admin_node(state).name
    share = state.require_share(name)
    updates = {update.name: update.value for update in parameter_updates(state, share)}
    if not updates:
        raise AlreadyInEffect(_("The share already has these settings."))
    changed = {parameter: value for parameter, value in updates.items() if value is not None}
    updated = replace(share, parameters={**share.parameters, **changed})
    log = prepare_change_log(state, share, updated)
    steps = list(log.steps)
    if SNAPSHOT_DIRECTORY in updates:
        steps += missing_version_service_steps(state)
    for parameter, value in updates.items():
        step = share_parameter_step(node, share, parameter, value)
        if parameter in _LONG_PARAMETERS:
            text = _("Store {name} in Samba's registry") if value else _("Remove {name} from Samba's registry")
            step = replace(step, title=text.format(name=parameter))
        steps.append(step)
    consequences = [*log.consequences, *version_update_consequences(share)]
    if BIN_FILTERS.keys() & updates.keys():
        consequences.append(temporary_files_consequence())
    if POSIX_LOCKING in changed:
        consequences.append(Consequence(Severity.INFO, _("Programs on a mount of the volume no longer see SMB locks")))
    consequences.append(Consequence(Severity.INFO, _("SMB clients get the new settings when they reconnect")))
    title = _("Update the settings of share {name}").format(name=share.name)
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=_("Undo “{title}” in the audit log.").format(title=title),
        locked_resources=("share/smb",),
        icon="pencil",
        rollback_on_failure=True,
    )


def plan_remove_stock_homes(state: ShareState, cluster: str) -> Plan:
    title = _("Users can no longer connect to their home directories on the nodes")
    text = _("The users that this application creates have none. Shares of home directories are not affected.")
    return Plan(
        title=_("Comment out Debian's unchanged [homes] section"),
        cluster=cluster,
        steps=tuple(map(stock_homes_step, nodes_with_stock_homes(state))),
        consequences=(Consequence(Severity.INFO, title, text),),
        locked_resources=("share/smb",),
    )
