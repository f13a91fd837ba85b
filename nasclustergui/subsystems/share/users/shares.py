"""The shares that one person or group can use, and the entries of their user lists that decide it."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace

from nasclustergui.core.access.model import ANYONE, ROOT, Grant, Rights, Route
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.pacing import Pacer
from nasclustergui.subsystems.share.access.grants import grants_through
from nasclustergui.subsystems.share.access.routes import (
    EntryPoint,
    entry_points,
    evaluated_users,
    unchecked_grant,
    with_share_rights,
)
from nasclustergui.subsystems.share.availability import is_share_disabled
from nasclustergui.subsystems.share.config.admission import list_entries
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.share_spec import GROUP_PREFIXES
from nasclustergui.subsystems.share.model.shares import SmbShare, parse_smb_bool
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.users.listing import ListedAccount

_DOMAIN_PART = re.compile(r"^.*[\\+/]|@.*$")  # As in AD\anna and anna@ad.example.com


@dataclass(frozen=True)
class ShareAccess:
    """What one share gives an account.

    Attributes:
        granted_by: The entries, such as "@sales", that admit it or let it write.
        limited_by: The entries that refuse it, or let it only read.
    """

    grant: Grant
    granted_by: tuple[str, ...] = ()
    limited_by: tuple[str, ...] = ()
    admits_all_users: bool = False

    @property
    def share(self) -> str:
        return self.grant.through


def find_share_access(state: ShareState, listed: ListedAccount, job: Job) -> list[ShareAccess]:
    """Return the shares that admit the person or may do so, or those that name the group. Raises Cancelled."""
    account = listed.account
    if account.is_disabled or account.login_refusal:
        return []
    node = min(state.nodes, key=lambda node: (not node.has_current_accounts, not node.samba_account(account.name)))
    matcher = _EntryMatcher(node, listed)
    pacer = Pacer(job)
    found = []
    for point in entry_points(state, only_users=frozenset([account.name])):
        pacer.pause_if_due()
        share = point.share
        if share is None or is_share_disabled(share) or (account.is_group and share.name not in listed.named_in_shares):
            continue
        if access := _share_access(point, share, matcher):
            found.append(access)
    return found


class _EntryMatcher:
    """Tells which entries of a share's user lists stand for an account, as far as a node's own accounts show that."""

    def __init__(self, node: ShareNode, listed: ListedAccount) -> None:
        self.node = node
        self.listed = listed
        self._name = listed.account.name.lower()
        self._groups = {self._name} if listed.account.is_group else set(self._groups_of_user(listed.account.name))

    def _groups_of_user(self, name: str) -> Iterator[str]:
        user = self.node.user(name)
        for group in self.node.groups:
            if (user and user.gid == group.gid) or name.lower() in map(str.lower, group.members):
                yield group.name.lower()

    def certain_entries(self, share: SmbShare, *parameters: str) -> tuple[str, ...]:
        return tuple(filter(self._is_certain, _entries(share, *parameters)))

    def possible_entries(self, share: SmbShare, *parameters: str) -> tuple[str, ...]:
        """Return the entries of which only a directory service knows whether they include the person."""
        entries = () if self.listed.account.is_group else _entries(share, *parameters)
        return tuple(entry for entry in entries if not self._is_certain(entry) and self._is_possible(entry))

    def _is_certain(self, entry: str) -> bool:
        name = entry.lstrip(GROUP_PREFIXES)
        if name != entry:
            return name.lower() in self._groups
        return name.lower() == self._name and not self.listed.account.is_group

    def _is_possible(self, entry: str) -> bool:
        name = entry.lstrip(GROUP_PREFIXES).lower()
        workgroup = self.node.global_parameters.get("workgroup", "").lower()
        if self.node.domain and not self.listed.domain and name.startswith(f"{workgroup}\\"):
            return False
        if entry[0] in GROUP_PREFIXES:
            return self.node.group(name) is None
        return name.startswith("s-1-") or _DOMAIN_PART.sub("", name) == _DOMAIN_PART.sub("", self._name)


def _entries(share: SmbShare, *parameters: str) -> list[str]:
    return list(dict.fromkeys(entry for parameter in parameters for entry in list_entries(share, parameter) if entry))


def _share_access(point: EntryPoint, share: SmbShare, matcher: _EntryMatcher) -> ShareAccess | None:
    grants = {grant for grant in grants_through([point], point) if grant.route is Route.SMB}
    own = [grant for grant in grants if grant.principal != ANYONE]
    if unchecked := [grant for grant in own if grant.rights is Rights.NOT_CHECKED]:
        return ShareAccess(min(unchecked, key=lambda grant: grant.note))
    if matcher.listed.account.is_group or evaluated_users(matcher.node, share, point.only_users) is None:
        return _access_by_entries(share, matcher)
    if len(own) > 1:
        return ShareAccess(replace(unchecked_grant(share), note=_("the nodes differ or cannot be read")))
    if not own:
        return None
    # With home folders, the permissions that were read are those of the folder above.
    return _with_entries(replace(own[0], folder_rights=None) if share.has_user_directories else own[0], share, matcher)


def _access_by_entries(share: SmbShare, matcher: _EntryMatcher) -> ShareAccess | None:
    """Evaluate the lists for a group, or for a person if they name accounts that the nodes cannot list."""
    grant = unchecked_grant(share)
    is_group = matcher.listed.account.is_group
    if refusing := matcher.certain_entries(share, "invalid users"):
        return ShareAccess(replace(grant, rights=Rights.NONE), limited_by=refusing) if is_group else None
    is_admitted = not list_entries(share, "valid users") or bool(matcher.certain_entries(share, "valid users"))
    admitting = () if is_admitted else matcher.possible_entries(share, "valid users")
    if not (is_admitted or admitting or is_group):
        return None
    if deciding := (*admitting, *matcher.possible_entries(share, "invalid users", "read list", "write list")):
        note = _("depends on the membership of {groups}").format(groups=summarize_names(deciding))
        return ShareAccess(replace(grant, note=note), admitting or matcher.certain_entries(share, "valid users"))
    if not is_admitted:
        grant = replace(grant, note=_("only for members whom another entry admits"))
    if matcher.certain_entries(share, "admin users"):
        grant = replace(grant, acts_as=ROOT)
    is_writable = not parse_smb_bool(share.parameter_value("read only", "yes"))
    can_write = bool(matcher.certain_entries(share, "write list")) or (
        is_writable and not matcher.certain_entries(share, "read list")
    )
    grant = with_share_rights(grant, matcher.node, share, user=None, can_write=can_write)
    return _with_entries(grant, share, matcher) if is_group or grant.rights is not Rights.NONE else None


def _with_entries(grant: Grant, share: SmbShare, matcher: _EntryMatcher) -> ShareAccess:
    return ShareAccess(
        grant,
        granted_by=matcher.certain_entries(share, "valid users", "write list", "admin users"),
        limited_by=() if grant.rights.can_write else matcher.certain_entries(share, "read list"),
        admits_all_users=not list_entries(share, "valid users"),
    )
