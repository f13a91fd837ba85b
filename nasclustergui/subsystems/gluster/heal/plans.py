"""Plans for the self-heal daemon. The plans that trigger heals are in `gluster.volumes.plans`."""

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.gluster.checks import same_started_volume
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, has_redundancy
from nasclustergui.subsystems.gluster.plans.change import plan_change
from nasclustergui.subsystems.gluster.plans.steps import require_started
from nasclustergui.subsystems.gluster.pool import gluster_change_command
from nasclustergui.subsystems.gluster.postconditions import option_is
from nasclustergui.subsystems.gluster.self_heal import heal_daemon_option, is_heal_daemon_disabled


def require_redundancy(volume: Volume) -> None:
    if not has_redundancy(volume):
        text = _("Volume {volume} has no redundancy, so there is nothing to heal from.")
        raise InvalidInput(text.format(volume=volume.name))


@rebuildable_from_fresh_state
def plan_enable_self_heal(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    """Plan enabling the self-heal daemon. Raises InvalidInput if it is enabled or the volume has no redundancy."""
    require_redundancy(volume)
    require_started(volume)
    if not is_heal_daemon_disabled(volume):
        raise AlreadyInEffect(_("The self-heal daemon is already enabled for {volume}.").format(volume=volume.name))
    option = heal_daemon_option(volume)
    title = _("Pending heals are processed automatically again")
    change_text = _("Changes {option} from “{before}” to “enable”").format(option=option, before=volume.options[option])
    consequences = (
        Consequence(
            Severity.BUSY,
            title,
            _("The load on the bricks is higher until healing has finished. Clients keep working."),
        ),
        Consequence(
            Severity.INFO,
            change_text,
            _("Self-heal may have been disabled on purpose, such as for maintenance. Check this first."),
        ),
    )
    return plan_change(
        volume,
        state,
        cluster,
        title=_("Enable self-heal for {volume}").format(volume=volume.name),
        command=gluster_change_command("volume", "heal", volume.name, "enable"),
        consequences=consequences,
        icon="heart-pulse",
        preconditions=same_started_volume(volume),
        undo=gluster_change_command("volume", "heal", volume.name, "disable"),
        undo_text=_("Undo: disable it"),
        undo_advice=_("Disable it again: gluster volume heal {volume} disable.").format(volume=volume.name),
        estimated_seconds=2.0,
        cancel_effect_text=_("Even if you cancel, self-heal may already have been enabled."),
        export_success_marker="successful",
        postconditions=[option_is(volume.name, option, "enable")],
        undo_postconditions=[option_is(volume.name, option, "disable")],
    )
