"""The problems of snapshot schedules."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.snapshots.schedule_script import UNIT_PREFIX, translate_message


def schedule_problems(volume: Volume) -> Iterator[Problem]:
    for failure in volume.failed_schedules:
        advice = _("Remove the cause. Then wait for the next run, or run “systemctl start {unit}” on {node}.")
        yield volume_problem(
            volume,
            key=f"schedule/{failure.period}",
            severity=Severity.WARN,
            title=_("A snapshot schedule of {volume} failed"),
            text=f"{failure.node}: {translate_message(failure.message)}",
            advice=(advice.format(unit=f"{UNIT_PREFIX}{volume.name}-{failure.period}", node=failure.node),),
            action=_show_action(volume),
        )
    for stopped in volume.stopped_schedules:
        unit = f"{UNIT_PREFIX}{volume.name}-{stopped.period}.timer"
        text = _("{unit} is stopped or disabled on {nodes}.").format(unit=unit, nodes=summarize_names(stopped.nodes))
        yield volume_problem(
            volume,
            key=f"schedule-timer/{stopped.period}",
            severity=Severity.WARN,
            title=_("A snapshot timer of {volume} is off"),
            text=join_sentences(text, _("It still runs on another node.") if stopped.runs_elsewhere else ""),
            advice=(_("Save the schedule again, or remove it."),),
            action=_show_action(volume),
        )


def unread_schedule_problems(state: GlusterState) -> Iterator[Problem]:
    volumes_by_node = {node: volume for volume in state.volumes for node in volume.schedule_errors}
    for node, volume in volumes_by_node.items():
        yield Problem(
            key=f"gluster/snapshot-schedules/{node}",
            severity=Severity.WARN,
            title=_("The snapshot schedules on {node} cannot be read").format(node=node),
            text=volume.schedule_errors[node],
            advice=(_("Check them with “systemctl list-timers” on the node."),),
            action=_show_action(volume),
            subject=node,
            hidden_by_outage_of=node,
        )


def _show_action(volume: Volume) -> Action:
    return Action("gluster.snapshots", volume.name, _("Show snapshots"))
