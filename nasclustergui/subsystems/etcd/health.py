"""Health checks for etcd."""

from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING

from nasclustergui.core.events import Action, Problem, Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.keyvalue.nodes.health import node_problems
from nasclustergui.subsystems.etcd.model import EtcdState, Member, MemberAlarm, root_login_hint

if TYPE_CHECKING:  # imports a library that is not needed at startup
    from nasclustergui.local.certificates import Certificate

SECONDS_PER_DAY = 86400.0
# days before a certificate expires
EXPIRY_WARNING_DAYS = 30
EXPIRY_CRITICAL_DAYS = 14
UNSAFE_VERSIONS = ("3.5.0", "3.5.1", "3.5.2")  # data inconsistency after a crash, see etcd-io/etcd#13766


def problems(state: EtcdState, offline_nodes: Collection[str] = ()) -> tuple[Problem, ...]:
    """Return all etcd problems, most severe first. `offline_nodes` are the nodes that are unreachable themselves."""
    all_problems = [
        *_quorum_problems(state, offline_nodes),
        *_alarm_problems(state),
        *(_link_problem(*pair) for pair in state.disconnected_followers),
        *_learner_problems(state, offline_nodes),
        *node_problems(state.node_records),
        *_version_problems(state),
        *_certificate_problems(state),
    ]
    return sort_by_severity(all_problems)


def _quorum_problems(state: EtcdState, offline_nodes: Collection[str]) -> Iterator[Problem]:
    offline = [member for member in state.members if not member.healthy and not member.is_learner]
    start_advice = tuple(_start_advice(member, offline_nodes) for member in offline)
    member_nodes = tuple(member.node or member.label for member in offline)
    if (state.members or state.members_require_root) and not state.has_leader:
        text = _(
            "The configuration cannot be changed and heartbeats are unavailable. GlusterFS does not depend on etcd."
        )
        if state.members:
            needed = ngettext("{n} is required for quorum.", "{n} are required for quorum.", state.quorum.majority)
            needed = needed.format(n=state.quorum.majority)
            text = f"{text} {online_count_text(state)}; {needed}"
        network = _("Check the network between the etcd members: they are online but cannot reach each other.")
        action = _open_members_action(next((member.label for member in state.members if member.healthy), ""))
        subject = offline[0].label if offline else "etcd"
        advice = start_advice or (network,)
        yield Problem(
            key="etcd/leader",
            fails_clients=True,
            severity=Severity.CRITICAL,
            title=_("etcd has no leader"),
            text=text,
            advice=advice,
            action=action,
            subject=subject,
            caused_by_nodes=member_nodes,
        )
    elif offline:
        first = offline[0].label
        title = online_count_text(state)
        text = _tolerance_text(state)
        # Recovering a member needs a leader and a login on the member's node.
        recover = _("If the data of {member} is lost, run: nasclustergui etcd recover member {member}")
        recover_advice = [recover.format(member=member.label) for member in offline if member.node not in offline_nodes]
        yield Problem(
            key="etcd/members",
            severity=Severity.WARN,
            title=title,
            text=text,
            advice=(*start_advice, *recover_advice),
            action=_open_members_action(first),
            subject=first,
            caused_by_nodes=member_nodes,
        )


def _link_problem(first: str, second: str) -> Problem:
    return Problem(
        key=f"etcd/link/{first}/{second}",
        severity=Severity.WARN,
        title=_("The etcd members {first} and {second} cannot reach each other").format(first=first, second=second),
        text=_("If the leader fails, the remaining servers may be unable to elect a new one."),
        advice=(_("Check the network and the firewall between their peer ports (usually 2380)."),),
        action=_open_members_action(first),
        subject=first,
    )


def online_count_text(state: EtcdState) -> str:
    quorum = state.quorum
    text = ngettext("{n} of {total} etcd member online", "{n} of {total} etcd members online", quorum.voters)
    return text.format(n=quorum.online_voters, total=quorum.voters)


def _open_members_action(label: str = "") -> Action:
    """Return the action that opens the Members tab, with the given member selected."""
    return Action("config.members", label, _("Open etcd members"))


def _start_advice(member: Member, offline_nodes: Collection[str]) -> str:
    if member.node in offline_nodes:
        return _("Bring {node} back online: its etcd member cannot run until then.").format(node=member.node)
    if not member.name and member.peer_urls:
        text = _("The member at {url} was added but never started. Start it, or run: {command}")
        return text.format(url=", ".join(member.peer_urls), command=f"nasclustergui etcd member remove {member.label}")
    return _("Start etcd on {member}: {reason}.").format(member=member.label, reason=member.error.rstrip("."))


def _tolerance_text(state: EtcdState) -> str:
    spare = state.quorum.spare_voters
    if spare < 0:
        return _("This workstation cannot reach a majority of the members, but they still have a leader.")
    if spare == 0:
        return _("One more failure would block all writes to etcd.")
    return ngettext(
        "etcd still accepts writes. {n} more member may fail.",
        "etcd still accepts writes. {n} more members may fail.",
        spare,
    ).format(n=spare)


def _alarm_problems(state: EtcdState) -> Iterator[Problem]:
    yield from map(_alarm_problem, state.alarms)
    if state.alarms_require_root:
        title = _("Only etcd's root user may see alarms")
        text = _("A full or inconsistent database would not be reported here.")
        log_in = Action("config.access", "sign-in", _("Log in…"))
        yield Problem(
            key="etcd/alarms",
            severity=Severity.INFO,
            title=title,
            text=text,
            advice=(root_login_hint(),),
            action=log_in,
            subject="etcd",
        )


def _alarm_problem(alarm: MemberAlarm) -> Problem:
    severity = Severity.CRITICAL
    member = alarm.member
    advice: tuple[str, ...] = ()
    if alarm.kind == "NOSPACE":
        title = _("The etcd database on {member} is full").format(member=member)
        text = _("Until space is freed, the configuration cannot be changed and nodes cannot register.")
        defragment = _("Defragment the members one at a time.")
        disarm = join_sentences(_("Disarm the alarm."), _("“nasclustergui etcd recover nospace” runs all three steps."))
        advice = (_("Compact the history."), defragment, disarm)
    elif alarm.kind == "CORRUPT":
        title = _("The etcd data on {member} is inconsistent with the other members").format(member=member)
        text = _("etcd rejects writes. This member may return incorrect data.")
        advice = (
            _("Save a snapshot of another member."),
            _("Remove this member and add it again with an empty database."),
        )
    else:
        severity = Severity.WARN
        title = alarm_title(alarm)
        text = _("etcd provides no further details.")
    return Problem(
        key=f"etcd/alarm/{alarm.kind}/{member}",
        severity=severity,
        title=title,
        text=text,
        advice=advice,
        action=_open_members_action(member),
        subject=member,
    )


def alarm_title(alarm: MemberAlarm) -> str:
    return _("etcd on {member} raised the alarm {alarm}").format(member=alarm.member, alarm=alarm.kind)


def _learner_problems(state: EtcdState, offline_nodes: Collection[str]) -> Iterator[Problem]:
    text = _("A learner does not vote, so quorum is not affected.")
    for member in state.members:
        if member.is_learner and not member.healthy:
            title = _("etcd learner {member} is offline")
            key = f"etcd/learner/{member.label}"
            title = title.format(member=member.label)
            advice = (_start_advice(member, offline_nodes),)
            yield Problem(
                key=key,
                severity=Severity.WARN,
                title=title,
                text=text,
                advice=advice,
                action=_open_members_action(member.label),
                subject=member.label,
                caused_by_nodes=(member.node or member.label,),
            )


def _version_problems(state: EtcdState) -> Iterator[Problem]:
    versions = sorted({member.version for member in state.members if member.version})
    data_loss_text = _(
        "After a crash, a power failure or an out-of-memory kill, the members may hold different data "
        "without reporting it."
    )
    for version in versions:
        if version in UNSAFE_VERSIONS:
            title = _("etcd {version} can lose writes if it is killed").format(version=version)
            advice = (_("Upgrade to 3.5.3 or newer, one member at a time."),)
            yield Problem(
                key=f"etcd/unsafe/{version}",
                severity=Severity.WARN,
                title=title,
                text=data_loss_text,
                advice=advice,
                action=_open_members_action(),
                subject="etcd",
            )
    if len(versions) > 1:
        title = _("The etcd members run different versions: {versions}").format(versions=", ".join(versions))
        text = _(
            "This is normal during an upgrade. New features become available once all members run the same version."
        )
        yield Problem(
            key="etcd/versions",
            severity=Severity.INFO,
            title=title,
            text=text,
            action=_open_members_action(),
            subject="etcd",
        )


def _certificate_problems(state: EtcdState) -> Iterator[Problem]:
    """Report certificates that have expired or expire within two weeks."""
    text = _("Once the certificate has expired, clients, nodes and members that verify it can no longer connect.")
    advice = (
        _("Renew it in the list of certificates, or with “nasclustergui certificates renew”."),
        _("If its CA is managed elsewhere, replace it with a new certificate from that CA."),
    )
    action = Action("config.access", "certificates", _("Open certificates"))
    for owner, expires_at in state.certificate_expiries:
        seconds_left = expires_at - state.read_at
        if seconds_left <= EXPIRY_CRITICAL_DAYS * SECONDS_PER_DAY:
            severity = Severity.CRITICAL if seconds_left <= 0 else Severity.WARN
            yield Problem(
                key=f"etcd/certificate/{owner}",
                severity=severity,
                title=_expiry_title(owner, seconds_left),
                text=text,
                advice=advice,
                action=action,
                subject=owner,
            )


def _expiry_title(owner: str, seconds_left: float) -> str:
    if seconds_left <= 0:
        return _("The certificate of {owner} has expired").format(owner=owner)
    days = int(seconds_left / SECONDS_PER_DAY)
    text = ngettext(
        "The certificate of {owner} expires in {n} day", "The certificate of {owner} expires in {n} days", days
    )
    return text.format(owner=owner, n=days)


def days_until_expiry(certificate: Certificate, now: float) -> float:
    """Return the days until the certificate expires, negative if it has expired. `now` is Unix time."""
    return (certificate.not_after - now) / SECONDS_PER_DAY


def expiry_severity(certificate: Certificate, now: float) -> str:
    """Return "critical" if the certificate has expired or is about to, "warn" within 30 days, else ""."""
    days = days_until_expiry(certificate, now)
    if days <= EXPIRY_CRITICAL_DAYS:
        return "critical"
    return "warn" if days <= EXPIRY_WARNING_DAYS else ""
