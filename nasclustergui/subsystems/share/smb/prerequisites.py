"""What the settings of a share need outside the share. The plans and the status apply the same rules."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.sharding import sharded_quota_text
from nasclustergui.subsystems.share.availability import is_share_disabled
from nasclustergui.subsystems.share.config.change_log import logs_to_journal
from nasclustergui.subsystems.share.config.parameters import ENCRYPTION, is_required, size_limit, user_limit
from nasclustergui.subsystems.share.model.shares import SmbShare, parse_smb_bool
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.size_limits.usage import is_on_sharded_volume


def prerequisite_problems(state: ShareState, shares: Sequence[SmbShare]) -> Iterator[Problem]:
    yield from _audit_problems(state, shares)
    yield from _size_limit_problems(state, shares)
    if any(map(user_limit, (*shares, *state.shares))):
        from nasclustergui.subsystems.share.home_folders.conflicts import subvolume_home_problems

        yield from subvolume_home_problems(state, shares)
    yield from _encryption_problems(state, shares)


def require_prerequisites(state: ShareState, planned: SmbShare) -> None:
    """Refuse to turn on a setting that would not work. A problem that the share already has blocks no change."""
    current = [share for share in state.shares if share.name == planned.name]
    known = {problem.key for problem in prerequisite_problems(state, current)}
    for problem in prerequisite_problems(state, [planned]):
        if problem.key not in known:
            raise InvalidInput(join_sentences(problem.title, problem.text), hint=join_sentences(*problem.advice))


def _audit_problems(state: ShareState, shares: Sequence[SmbShare]) -> Iterator[Problem]:
    for node in state.clustered_nodes:
        if node.error or not node.journal_filter:
            continue
        if audited := [share.name for share in shares if _logs_notices(share)]:
            title = _("{node} cannot log who deletes files in these shares: {shares}")
            advice = _("Change that in journald.conf or in the unit smbd, and restart the service.")
            yield Problem(
                key=f"share/audit/{node.name}",
                severity=Severity.WARN,
                title=title.format(node=node.name, shares=summarize_names(audited)),
                text=_("With “{setting}”, the journal drops entries of the level “notice”.").format(
                    setting=node.journal_filter
                ),
                advice=(advice,),
                action=Action("share.smb", subject=audited[0], label=_("Show share")),
                subject=node.name,
            )


def _logs_notices(share: SmbShare) -> bool:
    return logs_to_journal(share) and share.parameter_value("full_audit:priority", "notice").lower() == "notice"


def _size_limit_problems(state: ShareState, shares: Sequence[SmbShare]) -> Iterator[Problem]:
    for share in shares:
        if (size_limit(share) or user_limit(share)) and is_on_sharded_volume(state, share):
            advice = _("Use a volume without sharding, or no size limit. Never turn sharding off.")
            yield Problem(
                key=f"share/smb/{share.name}/size/sharded",
                severity=Severity.WARN,
                title=_("Share {name} can grow beyond its size limit").format(name=share.name),
                text=sharded_quota_text(),
                advice=(advice,),
                action=Action("share.smb", subject=share.name, label=_("Show share")),
                subject=share.name,
            )


def _encryption_problems(state: ShareState, shares: Sequence[SmbShare]) -> Iterator[Problem]:
    for share in shares:
        if is_share_disabled(share):
            continue
        nodes = [node for node in state.nodes if node.name in share.nodes] or state.clustered_nodes
        server_values = {node.global_parameters.get(ENCRYPTION, "").lower() for node in nodes}
        share_requires = is_required(share.parameters.get(ENCRYPTION, ""))
        admits_guests = parse_smb_bool(share.parameter_value("guest ok"))
        if share_requires and server_values & {"no", "off"}:
            severity = Severity.CRITICAL
            title = _("Share {name} requires encryption, which is turned off")
            text = _("“{setting}” in [global] applies to all shares.").format(setting=f"{ENCRYPTION} = off")
        elif admits_guests and (share_requires or any(map(is_required, server_values))):
            severity = Severity.WARN
            title = _("Share {name} refuses guests, because encryption is required")
            text = _("Guests cannot use encryption.")
        else:
            continue
        yield Problem(
            key=f"share/smb/{share.name}/encryption",
            severity=severity,
            title=title.format(name=share.name),
            text=text,
            advice=(_("Check “server smb encrypt” in the share and in [global]."),),
            action=Action("share.smb", subject=share.name, label=_("Show share")),
            subject=share.name,
        )
