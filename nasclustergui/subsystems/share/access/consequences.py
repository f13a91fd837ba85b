"""What a plan says about who gains access."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.access.changes import added_grants, gain_consequences
from nasclustergui.core.access.model import PrincipalKind, Resource, Rights, Route
from nasclustergui.core.access.texts import grant_lines
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import AccessEffect, Consequence, bullet_list
from nasclustergui.subsystems.share.access.grants import bypassing_grants, has_access_list, share_grants
from nasclustergui.subsystems.share.access.prediction import users_with_changes
from nasclustergui.subsystems.share.access.routes import EntryPoint, entry_points
from nasclustergui.subsystems.share.model.state import ShareState


def access_consequences(before: ShareState, after: ShareState) -> Iterator[Consequence]:
    """Name who gains what. The routes that already lead to the files of a new share or export are no gain."""
    points = entry_points(before)
    existing = {point.resource for point in points}
    users = users_with_changes(before, after)
    added = added_grants(share_grants(before, only_users=users), share_grants(after, only_users=users))
    gains = [grant for grant in added if grant.is_direct or grant.resource in existing]
    return gain_consequences(gains, restricted=[point.resource for point in points if _has_list(point)])


def widens_existing_access(before: ShareState, after: ShareState) -> bool:
    """Return whether someone gains access to the files of a share or export that exists already."""
    existing = {point.resource for point in entry_points(before)}
    return any(grant.resource in existing for grant in added_grants(share_grants(before), share_grants(after)))


def _has_list(point: EntryPoint) -> bool:
    if point.share:
        return has_access_list(point.share)
    return not any(admission.grant.is_public for admission in point.admissions)


def bypass_consequences(state: ShareState, name: str) -> Iterator[Consequence]:
    points = entry_points(state)
    for point in points:
        if point.resource == Resource(Route.SMB, name) and (grants := bypassing_grants(points, point)):
            title = _("Other routes bypass the restriction of share {name}").format(name=name)
            yield Consequence(Severity.WARN, title, bullet_list(grant_lines(grants)))


def login_consequences(before: ShareState, after: ShareState, user: str) -> Iterator[Consequence]:
    """Name what a user gains with a working account, also where the share's users cannot be listed."""
    yield from access_consequences(before, after)
    points = (point for point in entry_points(after, only_users=frozenset([user])) if point.share)
    grants = (grant for point in points for grant, _identity in point.admissions if grant.rights is not Rights.NONE)
    unresolved = (PrincipalKind.GROUP, PrincipalKind.ALL_USERS)
    shares = [
        grant.through
        for grant in grants
        if grant.principal.kind in unresolved or (after.domain and grant.principal.name == user)
    ]
    if shares:
        title = _("It is not checked whether {user} gains access to {shares}")
        title = title.format(user=user, shares=summarize_names(shares))
        yield Consequence(Severity.WARN, title, access_effect=AccessEffect.WIDENS)


def membership_consequences(users: Sequence[str], groups: Sequence[str]) -> Iterator[Consequence]:
    """The volumes are not searched, so any folder may grant a group something."""
    if users and groups:
        title = _("What folders allow {groups} also applies to {users}")
        title = title.format(groups=", ".join(f"@{group}" for group in groups), users=", ".join(users))
        text = _("Folders below the top of a share are not checked.")
        yield Consequence(Severity.INFO, title, text, access_effect=AccessEffect.WIDENS)
