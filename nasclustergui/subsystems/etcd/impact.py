"""The effect of node failures on etcd's quorum, for `Subsystem.impact`."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.impact import Effect, FailureScenario, Harm, quorum_breaking_sets
from nasclustergui.subsystems.etcd.model import EtcdState, count_quorum, hidden_info_text, login_hint


def impact(state: EtcdState, scenario: FailureScenario) -> Iterator[Effect]:
    """Yield the effect of the failures on quorum, or nothing if no voting member is affected.

    A member whose node is unknown may be on any node. If there is no leader, restarting the node of an offline member
    does no harm.
    """
    if state.members_hidden:
        yield Effect(
            Harm.UNKNOWN, _("It is unknown whether etcd would keep quorum"), hidden_info_text(state), login_hint()
        )
        return
    voters = [member for member in state.members if not member.learner]
    unlocated = [member.label for member in voters if not member.node]
    if not unlocated and not any(
        voter.node in scenario.nodes and (voter.healthy or state.has_leader) for voter in voters
    ):
        return
    other_voters = frozenset(voter.node for voter in voters if voter.healthy and voter.node) - scenario.offline_nodes
    remaining = count_quorum(
        replace(voter, healthy=voter.healthy and voter.node not in scenario.offline_nodes) for voter in voters
    )
    if remaining.has_quorum and remaining.spare_voters >= len(unlocated):
        if remaining.spare_voters:
            yield Effect(Harm.NONE, _("etcd would keep quorum"), "", related_nodes=frozenset())
        else:
            text = _("No other member may fail until it is back online.")
            yield Effect(Harm.REDUCED_REDUNDANCY, _("etcd would keep quorum"), text, related_nodes=other_voters)
        return
    if remaining.has_quorum:
        title = ngettext(
            "The node of etcd member {names} is unknown",
            "The nodes of etcd members {names} are unknown",
            len(unlocated),
        )
        text = _("If it is this node, etcd would lose quorum.")
        yield Effect(
            Harm.UNKNOWN, title.format(names=summarize_names(unlocated)), text, _("Add their addresses to the profile.")
        )
        return
    text = ngettext(
        (
            "{online} of {voters} voting members would be online, but {majority} is required: "
            "the configuration could not be changed."
        ),
        (
            "{online} of {voters} voting members would be online, but {majority} are required: "
            "the configuration could not be changed."
        ),
        remaining.majority,
    ).format(online=remaining.online_voters, voters=remaining.voters, majority=remaining.majority)
    down = [
        voter.label
        for voter in voters
        if voter.node not in scenario.nodes and (not voter.healthy or voter.node in scenario.unreachable)
    ]
    todo = (
        _("Bring {nodes} back online first.").format(nodes=summarize_names(down))
        if down
        else _("Add managers first: promote other nodes or add new ones.")
    )
    yield Effect(Harm.OUTAGE, _("etcd would lose quorum"), text, todo, related_nodes=other_voters)


def critical_node_sets(state: EtcdState, losses: int) -> Iterator[frozenset[str]]:
    """Yield the sets of nodes whose failure would break quorum."""
    voters = [member.node for member in state.members if member.healthy and not member.learner and member.node]
    return quorum_breaking_sets(voters, state.quorum.spare_voters, losses)
