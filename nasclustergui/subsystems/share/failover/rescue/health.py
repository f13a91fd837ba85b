"""The offer of a rescue, and what the status says while one runs."""

from collections.abc import Iterator

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Action, Problem, Resolution, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_day_and_time
from nasclustergui.subsystems.share.failover.rescue import survivor
from nasclustergui.subsystems.share.model.failover_reports import RescueReport
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState

_KEY = "share/failover-pool/rescue"


def rescue_problems(state: ShareState) -> Iterator[Problem]:
    if node := survivor.rescuing_node(state):
        for agent in node.volume_agents:
            if agent.rescue:
                yield _rescue_problem(state, node, agent.definition.name, agent.rescue)
    elif node := _find_survivor(state):
        yield _offer(state, node)


def _find_survivor(state: ShareState) -> ShareNode | None:
    try:
        return survivor.require_survivor(state)
    except InvalidInput:
        return None


def _rescue_action() -> Action:
    return Action("share.failover.rescue", subject="", label=_("Rescue files…"))


def _end_action() -> Action:
    return Action("share.failover.end-rescue", subject="", label=_("End rescue…"))


def _offer(state: ShareState, node: ShareNode) -> Problem:
    names = {"node": node.name, "nodes": summarize_names(survivor.lost_nodes(state))}
    text = _("Ceph needs two nodes. As soon as one of {nodes} is back, the volumes return by themselves.")
    advice = _("If they stay away, let {node} serve a read-only copy of the files: “failover-volume rescue”.")
    return Problem(
        key=_KEY,
        severity=Severity.CRITICAL,
        title=_("Only {node} is left for the failover volumes").format(**names),
        text=text.format(**names),
        advice=(advice.format(**names),),
        action=_rescue_action(),
        subject=node.name,
        urgency=Urgency.SERVICE_OUTAGE,
    )


def _rescue_problem(state: ShareState, node: ShareNode, volume: str, report: RescueReport) -> Problem:
    names = {"node": node.name, "volume": volume}
    action = _end_action()
    if survivor.is_serving_copy(node, volume):
        title = _("{node} serves a read-only copy of failover volume {volume}")
        text = join_sentences(location_text(node, volume), *age_texts(report))
        advice = _("Copy the files to other storage, then run “failover-volume rescue --end”.")
    else:
        title = _("The rescue of failover volume {volume} on {node} is not complete")
        text = printable(report.error)
        advice = _("Unless it is still starting, run “failover-volume rescue” again.")
        action = _rescue_action()
    if _find_survivor(state) is None:
        advice = _("Other nodes answer again. Run “failover-volume rescue --end”, so that {node} joins them.")
        action = _end_action()
    return Problem(
        key=f"{_KEY}/{volume}",
        severity=Severity.CRITICAL,
        title=title.format(**names),
        text=text,
        advice=(advice.format(**names),),
        action=action,
        subject=volume,
        urgency=Urgency.SERVICE_OUTAGE,
        resolution=Resolution.MANUAL,
    )


def location_text(node: ShareNode, volume: str) -> str:
    text = _("Its shares are at {server}, and its files in {path} on the node.")
    return text.format(server=f"\\\\{survivor.client_address(node)}", path=f"{survivor.MOUNT_ROOT}/{volume}")


def age_texts(report: RescueReport) -> Iterator[str]:
    """A node that was away cannot know what the others did meanwhile, so the time is always stated."""
    if report.was_down:
        yield _("The copy is probably outdated: Ceph had marked an OSD of this node as down.")
    if report.is_incomplete:
        yield _("The copy is incomplete: some files may be old, missing or unreadable.")
    if report.written_at:
        text = _("It is as of {time}. Whatever was saved later is missing.")
        yield text.format(time=format_day_and_time(report.written_at))
    else:
        yield _("Its age is unknown.")
