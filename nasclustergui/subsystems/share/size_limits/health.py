"""The problems of shares with a size limit."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.share.availability import serving_nodes
from nasclustergui.subsystems.share.model import ShareState, ShareUsage, SmbShare
from nasclustergui.subsystems.share.size_limits.usage import has_differing_size, observed_usage
from nasclustergui.subsystems.share.smb.model import SharePurpose
from nasclustergui.subsystems.share.smb.parameters import share_spec, size_limit

NEARLY_FULL_PERCENT = 85


def size_limit_problems(state: ShareState) -> Iterator[Problem]:
    for share in filter(size_limit, state.shares):
        usage = observed_usage(state, share)
        key = f"share/smb/{share.name}/size"
        action = Action("share.smb", subject=share.name, label=_("Show share"))
        limit = format_size(size_limit(share))
        if usage is None:
            if serving_nodes(state, share):
                yield Problem(
                    key=f"{key}/unknown",
                    severity=Severity.UNKNOWN,
                    title=_("The usage of share {name} cannot be read").format(name=share.name),
                    advice=(_("Check Samba, the volume and its mounts."),),
                    action=action,
                    subject=share.name,
                )
        elif has_differing_size(state, share):
            yield Problem(
                key=f"{key}/differs",
                severity=Severity.WARN,
                title=_("Clients do not see the size limit of share {name}").format(name=share.name),
                text=_("The limit is {limit}, but they see {size}.").format(limit=limit, size=format_size(usage.total)),
                advice=(
                    _("If the directory's quota was changed or removed, edit the share's size limit."),
                    _("The volume option features.quota-deem-statfs must be on."),
                ),
                action=action,
                subject=share.name,
            )
        elif _is_running_out(share, usage):
            title = _("Share {name} has used {percent} % or more of its size limit")
            yield Problem(
                key=f"{key}/used",
                severity=Severity.WARN,
                title=title.format(name=share.name, percent=NEARLY_FULL_PERCENT),
                text=_("Writes fail at {limit}.").format(limit=limit),
                advice=(_("Raise the limit, or delete files."),),
                action=action,
                subject=share.name,
                caused_by_problems=(f"gluster/{share.volume}/quota/{share.directory}",),
            )


def _is_running_out(share: SmbShare, usage: ShareUsage) -> bool:
    """Time Machine fills its space by design, and then deletes its oldest backups."""
    spec = share_spec(share)
    may_be_full = spec.read_only or spec.purpose is SharePurpose.TIME_MACHINE
    return not may_be_full and 100 * usage.used >= NEARLY_FULL_PERCENT * usage.total
