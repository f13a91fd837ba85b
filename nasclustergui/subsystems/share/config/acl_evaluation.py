"""Decide whether one ACL grants a right, and name the entry that decides it."""

from collections.abc import Iterable, Mapping, Set

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.config.acl_texts import rwx_text, trustee_label
from nasclustergui.subsystems.share.model.permissions import OTHER, OWNER, OWNING_GROUP, AccessDecision, Acl, AclEntry


def check_windows_acl(
    entries: Iterable[AclEntry], trustees: Set[str], right: int, *, names: Mapping[str, str], source: str
) -> AccessDecision:
    """Check a single bit. The first entry that has it decides."""
    for entry in entries:
        if entry.is_effective and entry.trustee in trustees and entry.rights & right:
            text = _("{source}: denied to {name}.") if entry.is_denial else _("{source}: allowed for {name}.")
            reason = text.format(source=source, name=names.get(entry.trustee, entry.trustee))
            return AccessDecision(is_allowed=not entry.is_denial, reason=reason)
    reason = _("{source}: no entry allows it for the user or the user's groups.").format(source=source)
    return AccessDecision(is_allowed=False, reason=reason)


def check_posix_acl(
    acl: Acl, trustees: Set[str], rights: int, *, names: Mapping[str, str], path: str
) -> AccessDecision:
    """Check as acl(5) describes: a single one of the most specific entries must have all the rights."""
    matching = _most_specific_entries(acl, trustees)
    granting = [entry for entry in matching if acl.masked_rights(entry) & rights == rights]
    found = ", ".join(
        f"{trustee_label(acl, entry, names)} {rwx_text(acl.masked_rights(entry))}" for entry in granting[:1] or matching
    )
    text = _("POSIX permissions of {path}: {entries}.")
    if not granting:
        text = _("POSIX permissions of {path}: {entries}, but {rights} is needed.")
    reason = text.format(path=path, entries=found, rights=rwx_text(rights).replace("-", ""))
    return AccessDecision(is_allowed=bool(granting), reason=reason)


def _most_specific_entries(acl: Acl, trustees: Set[str]) -> list[AclEntry]:
    owners = {OWNER: acl.owner, OWNING_GROUP: acl.group}
    entries = [entry for entry in acl.entries if entry.is_effective]
    matching = [entry for entry in entries if owners.get(entry.trustee, entry.trustee) in trustees]
    users = [entry for entry in matching if entry.trustee.startswith(OWNER)]
    return users[:1] or matching or [entry for entry in entries if entry.trustee == OTHER]
