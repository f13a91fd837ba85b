"""Name the cause of an etcd outage, and what to do about it. No I/O."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.subsystems.etcd.diagnosis.model import EtcdOutage, MemberCondition, MemberDiagnosis


def explain_outage(error: NasError, members: Sequence[MemberDiagnosis]) -> EtcdOutage:
    """Add the diagnosis of all members to the client's error."""
    survivor = _survivor(members)
    evidence = (f"{member.node}: {member.reason}" for member in members if member.reason)
    return EtcdOutage(
        join_sentences(str(error), *_causes(members)),
        hint=join_sentences(*_repair_advice(members), _quorum_advice(members, survivor)),
        details="\n".join((*evidence, error.details)),
        survivor=survivor,
    ).with_settings_section(error.settings_section)


def explain_offline_members(offline: Sequence[MemberDiagnosis]) -> str:
    """Return the causes and the advice for some members of an etcd that responds."""
    return join_sentences(*_causes(offline), *_repair_advice(offline), *_recovery_advice(offline))


def _causes(members: Sequence[MemberDiagnosis]) -> Iterator[str]:
    for member in members:
        if member.missing_hosts:
            text = _("etcd's certificate on {node} is not valid for {hosts}.")
            yield text.format(node=member.node, hosts=", ".join(member.missing_hosts))
    texts = {
        MemberCondition.DISK_FULL: _("The disk of {directory} is full on {nodes}."),
        MemberCondition.DATA_DAMAGED: _("etcd's data is damaged on {nodes}: {reason}"),
        MemberCondition.DATA_MISSING: _("etcd's data is missing from {directory} on {nodes}."),
        MemberCondition.FAILED: _("etcd has failed on {nodes}: {reason}"),
        MemberCondition.STOPPED: _("etcd is stopped on {nodes}."),
        MemberCondition.NO_UNIT: _("There is no etcd service on {nodes}."),
        MemberCondition.UNKNOWN: _("etcd on {nodes} could not be examined over SSH."),
        MemberCondition.STARTING: _("etcd is starting on {nodes}, and needs a quorum to finish."),
        MemberCondition.RUNNING: _("etcd is running on {nodes}."),
    }
    for condition, text in texts.items():
        nodes_by_cause: dict[tuple[str, str], list[str]] = {}
        for member in members:
            if member.condition is condition:
                directory = member.data_dir if "{directory}" in text else ""
                reason = member.reason if "{reason}" in text else ""
                nodes_by_cause.setdefault((directory, reason), []).append(member.node)
        for (directory, reason), nodes in nodes_by_cause.items():
            yield text.format(nodes=summarize_names(nodes), directory=directory, reason=reason)


def _repair_advice(members: Sequence[MemberDiagnosis]) -> Iterator[str]:
    if any(member.missing_hosts for member in members):
        yield _("Put each node's own certificate back, or add what is missing with “nasclustergui certificates renew”.")
    texts = {
        MemberCondition.DISK_FULL: _("Free up disk space on {nodes}, then start etcd."),
        MemberCondition.DATA_MISSING: _("Check whether etcd's disk is mounted on {nodes}."),
        MemberCondition.FAILED: _("Correct the error on {nodes} (“journalctl -u etcd”), then start etcd."),
        MemberCondition.STOPPED: _("Start etcd on {nodes} (“systemctl start etcd”)."),
        MemberCondition.NO_UNIT: _("Check the etcd endpoints in the cluster settings."),
        MemberCondition.UNKNOWN: _("Check the power and the network of {nodes}."),
        MemberCondition.RUNNING: _(
            "Check the endpoints, the certificates and the firewall between this workstation and {nodes}, "
            "and whether etcd hangs."
        ),
    }
    for condition, text in texts.items():
        if nodes := _nodes_in(members, condition):
            yield text.format(nodes=summarize_names(nodes))


def _recovery_advice(members: Sequence[MemberDiagnosis]) -> Iterator[str]:
    text = _("If the data of {member} is lost, run: nasclustergui etcd recover member {member}")
    return (text.format(member=member.node) for member in members if member.has_lost_data)


def _quorum_advice(members: Sequence[MemberDiagnosis], survivor: str) -> str:
    if survivor:
        return _(
            "Only if the other members are permanently lost, force a new cluster on etcd's Members tab or with "
            "“nasclustergui etcd recover force-new-cluster {node}”, and then recover them."
        ).format(node=survivor)
    if all(member.has_lost_data for member in members):
        return _("If no member has its data any more, restore a snapshot as described under “Members” in the manual.")
    if 2 * len(_nodes_in(members, MemberCondition.STARTING)) > len(members):
        return _("Check the network and the firewall between their peer ports (usually 2380).")
    return ""


def _survivor(members: Sequence[MemberDiagnosis]) -> str:
    """Return the starting member with the newest data, unless a member can be repaired or a quorum is possible."""
    starting = [member for member in members if member.condition is MemberCondition.STARTING]
    lost = [
        member
        for member in members
        if member.has_lost_data or member.condition in (MemberCondition.UNKNOWN, MemberCondition.NO_UNIT)
    ]
    if not starting or len(starting) > len(lost) or len(starting) + len(lost) < len(members):
        return ""
    return max(starting, key=lambda member: member.log_position or (0, 0)).node


def _nodes_in(members: Sequence[MemberDiagnosis], condition: MemberCondition) -> list[str]:
    return [member.node for member in members if member.condition is condition]
