"""Plans that start and stop profiling and reset the counters of `volume top`."""

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.gluster.checks import same_started_volume, same_volume
from nasclustergui.subsystems.gluster.model import HITS_OPTION, LATENCY_OPTION, GlusterState, Volume, is_profiled
from nasclustergui.subsystems.gluster.plans.change import plan_change
from nasclustergui.subsystems.gluster.plans.steps import require_started
from nasclustergui.subsystems.gluster.pool import gluster_change_command
from nasclustergui.subsystems.gluster.postconditions import option_is, option_is_off


@rebuildable_from_fresh_state
def plan_set_profiling(volume: Volume, enabled: bool, state: GlusterState, cluster: str) -> Plan:
    if enabled:
        require_started(volume)
    if enabled == is_profiled(volume):
        text = _("Profiling is already running on {volume}.") if enabled else _("Profiling is not running on {volume}.")
        raise AlreadyInEffect(text.format(volume=volume.name))
    title = _("Start profiling {volume}") if enabled else _("Stop profiling {volume}")
    text = _("This reduces performance, especially with many small operations. Stop profiling when you are done.")
    consequences = (
        Consequence(Severity.INFO, _("Every operation on the bricks is counted and timed"), text),
        Consequence(Severity.OK, _("Clients are unaffected; no files are modified")),
    )
    if not enabled:
        consequences = (
            Consequence(Severity.INFO, _("The statistics collected so far are discarded")),
            Consequence(Severity.OK, _("The bricks stop timing operations")),
        )
    counting = [option_is(volume.name, option, "on") for option in (LATENCY_OPTION, HITS_OPTION)]
    not_counting = [option_is_off(volume.name, option) for option in (LATENCY_OPTION, HITS_OPTION)]
    return plan_change(
        volume,
        state,
        cluster,
        title=title.format(volume=volume.name),
        command=gluster_change_command("volume", "profile", volume.name, "start" if enabled else "stop"),
        consequences=consequences,
        icon="activity",
        preconditions=same_started_volume(volume) if enabled else [same_volume(volume)],
        undo=gluster_change_command("volume", "profile", volume.name, "stop") if enabled else None,
        undo_text=_("Undo: stop it") if enabled else _("Can be started again"),
        undo_advice=_("Stop it again.") if enabled else _("Start it again."),
        estimated_seconds=2.0,
        cancel_effect_text=_("Even if you cancel, the change may already have been applied."),
        postconditions=counting if enabled else not_counting,
        undo_postconditions=not_counting if enabled else (),
    )


@rebuildable_from_fresh_state
def plan_top_clear(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    require_started(volume)
    return plan_change(
        volume,
        state,
        cluster,
        title=_("Reset the top file counters of {volume}").format(volume=volume.name),
        # with --xml it prints nothing and fails (10.3)
        command=gluster_change_command("volume", "top", volume.name, "clear", xml=False),
        consequences=(Consequence(Severity.INFO, _("The counters are cleared on every brick; no files are modified")),),
        icon="activity",
        preconditions=same_started_volume(volume),
        undo_text=_("Cannot be undone"),
        undo_advice=_("The previous counts cannot be restored."),
        estimated_seconds=2.0,
        cancel_effect_text=_("Even if you cancel, the change may already have been applied."),
        export_success_marker="Cleared stats",
        unverified_reason=_("The counters start increasing again with the next client operations."),
    )
