"""The effect of node failures on etcd's quorum, for `Subsystem.impact`."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm, quorum_breaking_sets
from nasclustergui.subsystems.etcd.model import EtcdState, count_quorum, root_login_hint, root_only_info_text


def impact(state: EtcdState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Yield the effect of the failures on quorum, or nothing if no voting member is affected.

    A member whose node is unknown may be on any node. If there is no leader, restarting the node of an offline member
    does no harm.
    """
    if state.members_require_root:
        yield FailureEffect(
            Harm.UNKNOWN,
            _("It is unknown whether etcd would keep quorum"),
            root_only_info_text(state),
            root_login_hint(),
        )
        return
    voters = [member for member in state.members if not member.is_learner]
    unlocated = [member.label for member in voters if not member.node]
    if not unlocated and not any(
        voter.node in scenario.failed_nodes and (voter.healthy or state.has_leader) for voter in voters
    ):
        return
    other_voters = frozenset(voter.node for voter in voters if voter.healthy and voter.node) - scenario.offline_nodes
    remaining = count_quorum(
        replace(voter, healthy=voter.healthy and voter.node not in scenario.offline_nodes) for voter in voters
    )
    if remaining.has_quorum and remaining.spare_voters >= len(unlocated):
        if remaining.spare_voters:
            yield FailureEffect(Harm.NONE, _("etcd would keep quorum"), text="", surviving_nodes=frozenset())
        else:
            text = _("In the meantime, etcd could not tolerate another member failure.")
            yield FailureEffect(
                Harm.REDUCED_REDUNDANCY, _("etcd would keep quorum"), text, surviving_nodes=other_voters
            )
        return
    if remaining.has_quorum:
        title = ngettext(
            "It is unknown which node runs etcd member {names}",
            "It is unknown which nodes run etcd members {names}",
            len(unlocated),
        )
        text = _("If such a member runs on this node, etcd would lose quorum.")
        yield FailureEffect(
            Harm.UNKNOWN, title.format(names=summarize_names(unlocated)), text, _("Add their addresses to the profile.")
        )
        return
    text = ngettext(
        ("{online} of {voters} voting members would be online, but {majority} is required: etcd would reject writes."),
        ("{online} of {voters} voting members would be online, but {majority} are required: etcd would reject writes."),
        remaining.majority,
    ).format(online=remaining.online_voters, voters=remaining.voters, majority=remaining.majority)
    down = [
        voter.label
        for voter in voters
        if voter.node not in scenario.failed_nodes
        and (not voter.healthy or voter.node in scenario.already_unreachable_nodes)
    ]
    advice = (
        _("Bring {nodes} back online first.").format(nodes=summarize_names(down))
        if down
        else _("Add managers first: promote other nodes or add new ones.")
    )
    yield FailureEffect(Harm.OUTAGE, _("etcd would lose quorum"), text, advice, surviving_nodes=other_voters)


def critical_node_sets(state: EtcdState, losses: int) -> Iterator[frozenset[str]]:
    """Yield the sets of nodes whose failure would break quorum."""
    voters = [member.node for member in state.members if member.healthy and not member.is_learner and member.node]
    return quorum_breaking_sets(voters, state.quorum.spare_voters, losses)
