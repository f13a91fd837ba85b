"""The etcd cluster as a row of the topology."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.impact import FailureScenario
from nasclustergui.core.topology import Layer, TopologyMember, TopologyRow, online_count_text
from nasclustergui.subsystems.etcd.model import EtcdState, Member, count_quorum


def topology_rows(state: EtcdState, scenario: FailureScenario) -> Iterator[TopologyRow]:
    """Yield the row that shows the members. It is empty if only root may list them."""
    row_state, status_text = _cluster_status(state, scenario)
    count = len(state.members)
    yield TopologyRow(
        key="etcd/members",
        object_path="etcd",
        layer=Layer.COORDINATION,
        name="etcd",
        members=tuple(map(_member, state.members)),
        type_label=ngettext("{n} member", "{n} members", count).format(n=count) if count else "",
        icon="key-round",
        state=row_state,
        status_text=status_text,
        open_action_id="etcd.open-members",
    )


def _cluster_status(state: EtcdState, scenario: FailureScenario) -> tuple[str, str]:
    if not state.members:
        return "unknown", _("Members unknown")
    members = [
        replace(member, healthy=False) if member.node in scenario.offline_nodes else member for member in state.members
    ]
    if not count_quorum(members).has_quorum:
        return "critical", _("No quorum")
    if not state.has_leader:
        return "critical", _("No leader")
    if state.alarms:
        return "critical", _("Alarm: {kind}").format(kind=state.alarms[0].kind)
    online = sum(member.healthy for member in members)
    return ("warn", online_count_text(online, len(members))) if online < len(members) else ("ok", "")


def _member(member: Member) -> TopologyMember:
    if not member.healthy:
        return TopologyMember(member.label, "critical", _("not responding"), detail=member.error)
    if member.is_leader:
        return TopologyMember(member.label, label=_("leader"), icon="crown")
    if member.is_learner:
        return TopologyMember(member.label, label=_("learner"), icon="circle-dot")
    return TopologyMember(member.label)
