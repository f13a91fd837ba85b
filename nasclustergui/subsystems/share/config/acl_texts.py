"""The words for ACLs and their entries."""

from collections.abc import Mapping

from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.subsystems.share.model.permissions import (
    FILES_INHERIT,
    FOLDERS_INHERIT,
    INHERIT_ONLY,
    INHERITABLE,
    LEVELS,
    NO_PROPAGATE,
    OWNER,
    OWNING_GROUP,
    POSIX_DEFAULT,
    PROTECTED,
    SYNCHRONIZE,
    Acl,
    AclEntry,
    AclKind,
)

_SMBCACLS_CHANGE = 0x1301FF


def level_labels() -> dict[str, str]:
    return {
        "none": _("No access"),
        "traverse": _("Traverse only"),
        "read": _("Read and execute"),
        "write": _("Write only"),
        "modify": _("Modify"),
        "full": _("Full control"),
    }


def level_of(kind: AclKind, rights: int) -> str | None:
    return next((level for level, bits in LEVELS[kind].items() if bits | SYNCHRONIZE == rights | SYNCHRONIZE), None)


def rwx_text(rights: int) -> str:
    return "".join(letter if rights & bit else "-" for letter, bit in (("r", 4), ("w", 2), ("x", 1)))


def rights_text(acl: Acl, entry: AclEntry) -> str:
    label = level_labels().get(level_of(acl.kind, entry.rights) or "")
    if entry.rights == _SMBCACLS_CHANGE:
        return _("Modify, delete contents")
    if acl.kind is AclKind.WINDOWS:
        if not entry.rights:
            return _("No rights")
        return label or _("Special ({mask})").format(mask=hex(entry.rights))
    letters = rwx_text(entry.rights)
    if (masked := acl.masked_rights(entry)) != entry.rights:
        return _("{rights}, masked to {masked}").format(rights=letters, masked=rwx_text(masked))
    return f"{label} ({letters})" if label else letters


def scope_text(flags: int) -> str:
    text = {
        0: _("This folder only"),
        INHERITABLE: _("Folder, subfolders and files"),
        FOLDERS_INHERIT: _("Folder and subfolders"),
        FILES_INHERIT: _("Folder and files"),
        POSIX_DEFAULT: _("Subfolders and files only"),
        FOLDERS_INHERIT | INHERIT_ONLY: _("Subfolders only"),
        FILES_INHERIT | INHERIT_ONLY: _("Files only"),
    }.get(flags & POSIX_DEFAULT, "—")
    return _("{scope} (one level)").format(scope=text) if flags & NO_PROPAGATE else text


def type_text(entry: AclEntry) -> str:
    text = _("Deny") if entry.is_denial else _("Allow")
    return _("{type} (inherited)").format(type=text) if entry.is_inherited else text


def trustee_label(acl: Acl, entry: AclEntry, names: Mapping[str, str]) -> str:
    name = names.get(entry.trustee, entry.trustee)
    owner = {OWNER: acl.owner, OWNING_GROUP: acl.group}.get(entry.trustee)
    return f"{name} ({names.get(owner, owner)})" if owner and entry.is_effective else name


def summary_text(acl: Acl, names: Mapping[str, str]) -> str:
    owner = printable(names.get(acl.owner, acl.owner))
    if acl.kind is AclKind.POSIX:
        text = _("POSIX permissions · owner {owner} · group {group} · mode {mode}")
        return text.format(owner=owner, group=printable(names.get(acl.group, acl.group)), mode=f"{acl.mode:04o}")
    if acl.control & PROTECTED:
        return _("Windows ACL · owner {owner} · inheritance off").format(owner=owner)
    return _("Windows ACL · owner {owner}").format(owner=owner)


def acl_text(acl: Acl, names: Mapping[str, str]) -> str:
    """Return a folder's ACL with one entry per line."""
    rows = (
        (names.get(entry.trustee, entry.trustee), type_text(entry), rights_text(acl, entry), scope_text(entry.flags))
        for entry in acl.entries
    )
    return "\n".join((summary_text(acl, names), *map(" · ".join, rows)))
