"""Derive the three answers from the cluster's state and its overall status. No I/O."""

from collections.abc import Sequence
from typing import Any

from nasclustergui.cluster.file_server.answers.access import access_answer
from nasclustergui.cluster.file_server.answers.data import data_answer
from nasclustergui.cluster.file_server.answers.model import AccessAnswer, Answers, DataAnswer
from nasclustergui.cluster.verdict import HealthVerdict, online_summary
from nasclustergui.core.events import Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.share.subsystem import SHARE


def find_answers(state: ClusterState, verdict: HealthVerdict) -> Answers:
    """Return the answers for the headline of the Overview and for `status`."""
    if not state.read_at and verdict.most_urgent_problem is None:
        return Answers(verdict.title)
    problems = _without_silences(state, [problem for alert in verdict.alerts for problem in alert.problems])
    headline = verdict.title
    advice = verdict.most_urgent_problem.advice if verdict.most_urgent_problem else ()
    if down := _nodes_down(state, verdict):
        names = summarize_names(down)
        headline = ngettext("{names} is down", "{names} are down", len(down)).format(names=names)
        advice = (_("Check the power and network of {names}.").format(names=names), *advice[1:])
    elif verdict.most_urgent_problem and verdict.most_urgent_problem.urgency == Urgency.HOUSEKEEPING:
        headline = online_summary(state)  # The application's maintenance is something to do, but not the news.
        advice = (join_sentences(verdict.title, *advice),)
    return Answers(headline, access_answer(state, problems), data_answer(state, problems), advice)


def answers_data(answers: Answers) -> dict[str, Any]:
    """Return the answers as JSON data. The keys are stable."""

    def answer_data(answer: AccessAnswer | DataAnswer | None) -> dict[str, str] | None:
        return None if answer is None else {"result": answer.result.value, "text": answer.text}

    return {
        "headline": answers.headline,
        "access": answer_data(answers.access),
        "data": answer_data(answers.data),
        "todo": next(iter(answers.advice), None),
    }


def _without_silences(state: ClusterState, problems: Sequence[Problem]) -> Sequence[Problem]:
    """Restore the severities, since neither a silence nor a maintenance changes what people experience."""
    if not any(problem.silence_reason for problem in problems):
        return problems
    original = {
        problem.key: problem
        for subsystem, reading in state.subsystem_states
        for problem in subsystem.problems(reading, state.offline_nodes)
        if problem.hidden_by_outage_of not in state.offline_nodes
    }
    return [original.get(problem.key, problem) if problem.silence_reason else problem for problem in problems]


def _nodes_down(state: ClusterState, verdict: HealthVerdict) -> list[str]:
    """Return the nodes that the headline is about, if the other share nodes have lost them too."""
    problem = verdict.most_urgent_problem
    shares = state.fresh_state_of(SHARE)
    if problem is None or not problem.unreachable_node or problem.severity < Severity.WARN or shares is None:
        return []
    names = next(alert.unreachable_nodes for alert in verdict.alerts if problem in alert.problems)
    connected = SHARE.online_nodes(shares) | state.unreachable_but_serving_nodes
    nodes = [node for node in state.nodes.nodes if node.name in names]
    are_down = all(
        node.name in state.offline_nodes - connected and shares.ctdb_member(node.name) and not node.is_unresponsive
        for node in nodes
    )
    return [node.name for node in nodes] if are_down else []
