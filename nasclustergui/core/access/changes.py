"""The difference between two sets of grants, and what a plan says about it."""

from collections.abc import Collection, Iterable, Iterator, Sequence

from nasclustergui.core.access.model import ALL_USERS, ANY_USER, ANYONE, ROOT, Grant, Principal, Resource, Rights, Route
from nasclustergui.core.access.texts import grant_lines, principal_text
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import AccessEffect, Consequence, bullet_list


def added_grants(before: Iterable[Grant], after: Iterable[Grant]) -> list[Grant]:
    """Return the grants that allow, or may allow, something that no earlier one of the same route did."""
    earlier: dict[tuple[Resource, Route, Principal], list[Grant]] = {}
    for grant in before:
        earlier.setdefault((grant.resource, grant.route, grant.principal), []).append(grant)
    added = []
    for grant in after:
        principals = [ANYONE] if grant.principal == ANYONE else [grant.principal, ALL_USERS]
        candidates = (old for each in principals for old in earlier.get((grant.resource, grant.route, each), ()))
        if not any(_includes(old, grant) for old in candidates):
            added.append(grant)
    return added


def _includes(old: Grant, new: Grant) -> bool:
    has_identity = old.acts_as in (new.acts_as, ROOT) or (old.acts_as == ANY_USER and new.acts_as != ROOT)
    return (
        old.rights.includes(new.rights)
        and old.top_rights.includes(new.top_rights)
        and old.clients.includes(new.clients)
        and old.folder in ("", new.folder)
        and old.note in ("", new.note)
        and (has_identity or new.rights is Rights.NOT_CHECKED)
    )


def gain_consequences(gains: Sequence[Grant], restricted: Collection[Resource] = ()) -> Iterator[Consequence]:
    """Name the gains, if there are any. The `restricted` resources have been limited to listed users or clients."""
    if not gains:
        return
    text = bullet_list(grant_lines(gains))
    public = (gain for gain in gains if gain.is_public and gain.top_rights not in (Rights.NONE, Rights.NOT_CHECKED))
    if opened := [gain.resource.name for gain in public if gain.resource in restricted]:
        title = _("Restricted files become open to everyone: {names}").format(names=summarize_names(opened))
        yield Consequence(Severity.CRITICAL, title, text, access_effect=AccessEffect.OPENS_TO_EVERYONE)
    else:
        yield widening_consequence(map(principal_text, gains), text)


def widening_consequence(names: Iterable[str], text: str) -> Consequence:
    title = _("More access for {names}").format(names=summarize_names(names))
    return Consequence(Severity.WARN, title, text, access_effect=AccessEffect.WIDENS)
