"""The events between two states of etcd, for the timeline."""

from collections.abc import Iterator

from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _
from nasclustergui.keyvalue.nodes.health import node_events
from nasclustergui.subsystems.etcd.health import alarm_title, online_count_text
from nasclustergui.subsystems.etcd.model import EtcdState

EventFields = tuple[Severity, str, str, str]  # severity, title, details, subject


def events_between(old: EtcdState, new: EtcdState) -> tuple[Event, ...]:
    """Return the events between two states, with the timestamp of the newer one."""
    parts = (_leader_changes, _member_changes, _alarm_changes)
    own_events = (Event(new.read_at, *change) for part in parts for change in part(old, new))
    return (*own_events, *node_events(old.node_records, new.node_records, new.read_at))


def _leader_changes(old: EtcdState, new: EtcdState) -> Iterator[EventFields]:
    before = old.leader
    after = new.leader
    if not new.members or (before and after and before.id == after.id):
        return
    if not new.has_leader:
        if old.has_leader:
            consequence = _("etcd rejects writes until more than half of the members are back online.")
            subject = before.label if before else "etcd"
            yield Severity.CRITICAL, _("etcd lost its leader"), f"{consequence} {online_count_text(new)}.", subject
    elif after is None or old.leader_requires_root:  # the leader is or was hidden from this user
        if old.members and not old.has_leader:
            yield Severity.OK, _("etcd has a leader again"), "", "etcd"
    else:
        text = _("The previous leader was {member}.").format(member=before.label) if before else ""
        yield Severity.INFO, _("{member} is now the etcd leader").format(member=after.label), text, after.label


def _member_changes(old: EtcdState, new: EtcdState) -> Iterator[EventFields]:
    if old.members_require_root or new.members_require_root:
        return
    before = {member.id: member for member in old.members}
    after = {member.id: member for member in new.members}
    for member_id, member in after.items():
        known = before.get(member_id)
        name = member.label
        if known is None:
            yield Severity.INFO, _("{member} was added to etcd").format(member=name), "", name
        elif known.healthy and not member.healthy:
            yield Severity.WARN, _("etcd member {member} went offline").format(member=name), member.error, name
        elif member.healthy and not known.healthy:
            yield Severity.OK, _("etcd member {member} is back online").format(member=name), "", name
    for member in (m for member_id, m in before.items() if member_id not in after):
        name = member.label
        yield Severity.INFO, _("{member} was removed from etcd").format(member=name), "", name


def _alarm_changes(old: EtcdState, new: EtcdState) -> Iterator[EventFields]:
    for alarm in new.alarms:
        if alarm not in old.alarms:
            yield Severity.CRITICAL, alarm_title(alarm), "", alarm.member
    if new.alarms_require_root or not any(member.healthy for member in new.members):
        return  # no information does not mean that the alarms are cleared
    for alarm in old.alarms:
        if alarm not in new.alarms:
            title = _("etcd alarm {alarm} on {member} is cleared")
            yield Severity.OK, title.format(alarm=alarm.kind, member=alarm.member), "", alarm.member
