"""Report the ways around a share's restriction, and sessions that outlast their account."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.access.model import Grant, Route
from nasclustergui.core.access.texts import principal_text, route_text
from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.objects import smb_share_path
from nasclustergui.core.state_cache import cached_while_unchanged
from nasclustergui.subsystems.share.access.grants import bypassing_grants
from nasclustergui.subsystems.share.access.logins import BypassingLogin, bypassing_logins
from nasclustergui.subsystems.share.access.routes import entry_points
from nasclustergui.subsystems.share.config.closing import is_open_to_others
from nasclustergui.subsystems.share.model.sessions import SmbSession
from nasclustergui.subsystems.share.model.share_spec import COMMON_GROUP
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.texts import connected_clients_text


def access_problems(state: ShareState) -> Iterator[Problem]:
    yield from _route_problems(replace(state, sessions=(), usage=()))
    if sessions := [session for session in state.sessions if _is_revoked(state, session)]:
        yield Problem(
            key="share/access/sessions",
            severity=Severity.WARN,
            title=_("Disabled or deleted SMB users are still connected"),
            text=connected_clients_text(sessions),
            advice=(_("Close their sessions. Until then, they keep their access."),),
            action=Action("share.sessions", subject="", label=_("Show sessions")),
        )


def _is_revoked(state: ShareState, session: SmbSession) -> bool:
    node = state.node(session.node)
    if node is None or not node.has_current_accounts or not node.user(session.user):
        return False
    if session.user == node.global_parameters.get("guest account", "nobody") or node.domain:
        return False
    account = node.samba_account(session.user)
    return account is None or account.is_disabled


@cached_while_unchanged
def _route_problems(state: ShareState) -> Iterator[Problem]:
    points = entry_points(state)
    by_route: dict[tuple[Route, str], list[Grant]] = {}
    for point in points:
        for grant in bypassing_grants(points, point):
            by_route.setdefault((grant.route, grant.through), []).append(grant)
    yield from map(_bypass_problem, by_route.values())
    if logins := list(bypassing_logins(state)):
        yield _logins_problem(logins)
    for share in state.shares:
        if is_open_to_others(state, share):
            yield Problem(
                key=f"share/smb/{share.name}/open-to-others",
                severity=Severity.WARN,
                title=_("The file modes of share {name} let everyone read").format(name=share.name),
                text=_("Its list of users applies only to SMB, not to logins on a node or to NFS."),
                advice=(_("Close it to others on the Shares page, or with “share close-to-others”."),),
                action=Action("share.smb.close-to-others", subject=share.name, label=_("Close to others…")),
                subject=share.name,
            )


def _logins_problem(logins: Sequence[BypassingLogin]) -> Problem:
    shares = list(dict.fromkeys(login.share for login in logins))
    names = summarize_names(f"{login.user}@{login.node}" for login in logins)
    return Problem(
        key="share/access/logins",
        severity=Severity.WARN,
        title=_("Logins on the nodes bypass the restriction of {shares}").format(shares=summarize_names(shares)),
        text=_("These accounts are in the group “{group}”: {names}.").format(group=COMMON_GROUP, names=names),
        advice=(
            _("Close it to others on the Shares page, or with “share close-to-others”."),
            _("If it is intended, silence this alert."),
        ),
        action=Action("share.smb.close-to-others", subject=shares[0], label=_("Close to others…")),
        subject=shares[0],
        object_paths=tuple(map(smb_share_path, shares)),
    )


def _bypass_problem(grants: Sequence[Grant]) -> Problem:
    first = grants[0]
    if first.route is Route.GLUSTERFS:
        advice = _("Set the volume's option auth.allow to the addresses of the nodes and of single, trusted machines.")
        action = Action("gluster.options", subject=f"{first.through}/auth.allow", label=_("Show options"))
    elif first.route is Route.NFS:
        advice = _("Export another directory, or squash all users to an account that has no access to these shares.")
        action = Action("share.nfs", subject="", label=_("Show exports"))
    else:
        advice = _("Give both shares the same users, or separate directories.")
        action = Action("share.smb", subject=first.through, label=_("Show share"))
    shares = summarize_names(grant.resource.name for grant in grants)
    return Problem(
        key=f"share/access/{first.route}/{first.through.lstrip('/')}",
        severity=Severity.WARN,
        title=_("{route} bypasses the restriction of {shares}").format(route=route_text(first), shares=shares),
        text=_("It admits: {names}.").format(names=summarize_names(map(principal_text, grants))),
        advice=(advice, _("If it is intended, silence this alert.")),
        action=action,
        subject=first.resource.name,
        object_paths=tuple(dict.fromkeys(smb_share_path(grant.resource.name) for grant in grants)),
    )
