"""Plans for the self-heal daemon. The plans that trigger heals are in `gluster.volumes.plans`.

A step's `check` names its preconditions. `@replannable` lets a plan be rebuilt from fresh state.
"""

from __future__ import annotations

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import replannable
from nasclustergui.subsystems.gluster.heal.model import can_heal
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.plans.change import plan_change
from nasclustergui.subsystems.gluster.plans.steps import require_started
from nasclustergui.subsystems.gluster.pool import change_command
from nasclustergui.subsystems.gluster.postconditions import option_is
from nasclustergui.subsystems.gluster.self_heal import daemon_option, is_daemon_disabled


def require_redundancy(volume: Volume) -> None:
    if not can_heal(volume):
        text = _("Volume {volume} has no redundancy, so there is nothing to heal from.")
        raise InvalidInput(text.format(volume=volume.name))


@replannable
def plan_enable_self_heal(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    """Plan enabling the self-heal daemon. Raises InvalidInput if it is enabled or the volume has no redundancy."""
    require_redundancy(volume)
    require_started(volume)
    if not is_daemon_disabled(volume):
        raise AlreadyInEffect(_("The self-heal daemon is already enabled for {volume}.").format(volume=volume.name))
    option = daemon_option(volume)
    title = _("Pending heals are processed automatically again")
    change_text = _("Changes {option} from “{before}” to “enable”").format(option=option, before=volume.options[option])
    consequences = (
        Consequence(
            Severity.BUSY, title, _("The load on the bricks is higher until they are done. Clients keep working.")
        ),
        Consequence(
            Severity.INFO,
            change_text,
            _("It may have been disabled on purpose, such as for maintenance. Check this first."),
        ),
    )
    return plan_change(
        volume,
        state,
        cluster,
        title=_("Enable self-heal for {volume}").format(volume=volume.name),
        command=change_command("volume", "heal", volume.name, "enable"),
        consequences=consequences,
        icon="heart-pulse",
        check="volume_started same_volume",
        undo=change_command("volume", "heal", volume.name, "disable"),
        undo_text=_("Undo: disable it"),
        undo_advice=_("Disable it again: gluster volume heal {volume} disable.").format(volume=volume.name),
        seconds=2.0,
        cancel=_("It may already have been enabled."),
        expect="successful",
        verify=[option_is(volume.name, option, "enable")],
        verify_undo=[option_is(volume.name, option, "disable")],
    )
