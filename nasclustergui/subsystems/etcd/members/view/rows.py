"""The member table, the status texts of a member, and the banner for cluster-wide problems."""

from typing import NamedTuple

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import DASH, NBSP, format_count, format_size
from nasclustergui.subsystems.etcd.members.actions import MemberRow
from nasclustergui.subsystems.etcd.members.driver import raft_lag
from nasclustergui.subsystems.etcd.members.status import member_status
from nasclustergui.subsystems.etcd.model import (
    EtcdState,
    Member,
    reclaimable_bytes,
    root_login_hint,
    root_only_info_text,
)
from nasclustergui.ui.tables.cell import Cell, CellKind, Row, natural_sort_key
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import state_column_width


def member_columns(state: EtcdState, *, stale: bool = False) -> list[Column[Member]]:
    """Return the table's columns. `stale` means that the state could not be refreshed."""
    labels = (_("Never started"), _("Not responding"), _("Inconsistent"), _("Follower"), _("Learner"), _("Lagging"))

    def name(member: Member) -> Cell:
        member_name = member.name if member.name != member.label else ""
        return Cell(member.label, CellKind.NAME, "crown" if member.is_leader else "server", member_name, bold=True)

    def status_cell(member: Member) -> tuple[str, str]:
        status = member_status(member, state)
        return DisplayState.STALE if stale else status.state, status.label

    def unused(member: Member) -> float | None:
        free = reclaimable_bytes(member)
        return 100 * free / member.db_size if free is not None and member.db_size and member.healthy else None

    def latency(member: Member) -> str | None:
        known = member.healthy and member.response_seconds is not None
        return f"{format_count(max(1.0, (member.response_seconds or 0) * 1000))}{NBSP}ms" if known else None

    return [
        Column(_("Member"), name, width=180),
        Column(_("Status"), status_cell, ColumnKind.STATE, width=state_column_width(labels)),
        Column(_("Version"), lambda member: member.version or None, width=72, hide_below_width=900),
        Column(_("Database"), lambda member: member.db_size if member.healthy else None, ColumnKind.SIZE, width=88),
        Column(
            title=_("Unused"),
            value=unused,
            kind=ColumnKind.PERCENT,
            width=72,
            hide_below_width=800,
            sort_by=reclaimable_bytes,
        ),
        Column(_("Lag"), lambda member: raft_lag(member, state.leader), ColumnKind.COUNT, width=72),
        Column(_("Latency"), latency, ColumnKind.NUMBER, width=88, sort_by=lambda member: member.response_seconds),
        Column(_("Details"), lambda member: member_status(member, state).explanation, width=STRETCH),
    ]


def member_rows(state: EtcdState, *, stale: bool = False) -> list[Row]:
    ordered = sorted(state.members, key=lambda m: natural_sort_key(m.label))
    rows = build_rows(member_columns(state, stale=stale), ordered, lambda member: f"{member.id:x}", stale)
    return [row._replace(data=MemberRow(member, state)) for row, member in zip(rows, ordered, strict=True)]


def card_facts(member: Member, state: EtcdState) -> tuple[tuple[str, str], ...]:
    revision = format_count(member.revision)
    raft = DASH
    database = DASH
    if lag := raft_lag(member, state.leader):
        revision += f" ({ngettext('{n} behind', '{n} behind', lag).format(n=format_count(lag))})"
    if member.raft_term is not None:
        raft = _("term {term}, index {index}").format(
            term=format_count(member.raft_term), index=format_count(member.raft_index)
        )
    if member.db_size is not None and member.healthy:
        database = _("{size}, {used} in use").format(
            size=format_size(member.db_size), used=format_size(member.db_size_in_use)
        )
    return (
        (_("ID"), f"{member.id:x}"),
        (_("Client URLs"), ", ".join(member.client_urls) or DASH),
        (_("Peer URLs"), ", ".join(member.peer_urls) or DASH),
        (_("Raft"), raft),
        (_("Revision"), revision),
        (_("Database"), database),
    )


class ProblemBanner(NamedTuple):
    """The contents of the banner, and which buttons it offers: freeing up space, or logging in as root."""

    state: str
    title: str
    text: str
    offer_free_space: bool = False
    offer_login: bool = False


def problem_banner(state: EtcdState, survivor: Member | None) -> ProblemBanner | None:
    """Return the banner for the most severe problem, or None. `survivor` is the member with the most recent data."""
    member_by_alarm = {alarm.kind: alarm.member for alarm in state.alarms}
    if not state.has_leader:
        return _no_leader_banner(state, survivor)
    if "CORRUPT" in member_by_alarm:
        text = _(
            "Nothing can be changed. Save a snapshot of another member, then recover {member}, which replaces its data."
        )
        title = _("The data on {member} is inconsistent with the other members").format(
            member=member_by_alarm["CORRUPT"]
        )
        return ProblemBanner(DisplayState.CRITICAL, title, text.format(member=member_by_alarm["CORRUPT"]))
    if "NOSPACE" in member_by_alarm:
        text = _(
            "The configuration cannot be changed and nodes cannot register. "
            "Freeing up space discards the history but no keys."
        )
        return ProblemBanner(DisplayState.CRITICAL, _("The etcd database is full"), text, offer_free_space=True)
    quorum = state.quorum
    offline = [m.label for m in state.members if not m.healthy and not m.is_learner]
    if offline and quorum.spare_voters < 1:
        text = _("Start {members}, or recover it if its data is lost.").format(members=", ".join(offline))
        return ProblemBanner(DisplayState.WARNING, _("One more failure would block all writes to etcd"), text)
    hidden = root_only_info_text(state)
    return ProblemBanner(DisplayState.INFO, hidden, root_login_hint(), offer_login=True) if hidden else None


def _no_leader_banner(state: EtcdState, survivor: Member | None) -> ProblemBanner:
    quorum = state.quorum
    title = ngettext(
        "etcd has no leader: {online} of {voters} voting members is online, {majority} are required",
        "etcd has no leader: {online} of {voters} voting members are online, {majority} are required",
        quorum.online_voters,
    ).format(online=quorum.online_voters, voters=quorum.voters, majority=quorum.majority)
    offline = ", ".join(m.label for m in state.members if not m.healthy and not m.is_learner)
    if quorum.has_quorum:
        text = _("Enough members are running, but they cannot reach each other. Check port 2380 between them.")
        return ProblemBanner(DisplayState.CRITICAL, title, text)
    text = _("etcd rejects writes. Start {members}.").format(members=offline)
    if survivor is not None:
        text += " " + _("Force a new cluster from {member} only if the offline members are permanently lost.").format(
            member=survivor.label
        )
    return ProblemBanner(DisplayState.CRITICAL, title, text)
