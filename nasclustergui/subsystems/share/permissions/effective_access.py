"""Work out what a user can do with a folder or file. The share, the Windows ACL and the file system must all agree."""

import stat
from collections.abc import Iterator
from pathlib import PurePosixPath

from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.subsystems.share.config.acl_evaluation import check_posix_acl, check_windows_acl
from nasclustergui.subsystems.share.model.permissions import (
    OWNER_RIGHTS,
    OWNING_GROUP,
    AccessDecision,
    Acl,
    AclKind,
    EffectiveAccess,
    Operation,
    Permissions,
    ShareLogin,
    UserIdentity,
)
from nasclustergui.subsystems.share.model.shares import parse_smb_bool
from nasclustergui.subsystems.share.permissions.share_rules import ShareRules

_FOLDER_OPERATIONS = (Operation.LIST, Operation.CREATE_FILES, Operation.CREATE_FOLDERS)
_FILE_OPERATIONS = (Operation.READ, Operation.WRITE, Operation.DELETE)
_MAX_BRICK_GROUPS = 87  # What fits into the 400 bytes of an RPC credential; measured with GlusterFS 10
_READ_DATA = 0x1
_WRITE_DATA = 0x2
_DELETE_CHILD = 0x40
_WINDOWS_RIGHTS = {
    Operation.LIST: _READ_DATA,
    Operation.CREATE_FILES: _WRITE_DATA,
    Operation.CREATE_FOLDERS: 0x4,
    Operation.READ: _READ_DATA,
    Operation.WRITE: _WRITE_DATA,
    Operation.DELETE: 0x10000,
}
_POSIX_RIGHTS = {
    Operation.LIST: stat.S_IROTH,
    Operation.CREATE_FILES: stat.S_IWOTH | stat.S_IXOTH,
    Operation.CREATE_FOLDERS: stat.S_IWOTH | stat.S_IXOTH,
    Operation.READ: stat.S_IROTH,
    Operation.WRITE: stat.S_IWOTH,
}


def effective_access(rules: ShareRules, login: ShareLogin, permissions: Permissions) -> EffectiveAccess:
    """Raises NotFound if the user is unknown."""
    if login.user is None:
        raise NotFound(_("{node} knows no user “{name}”.").format(node=permissions.node, name=rules.user_name))
    evaluation = _AccessEvaluation(rules, login, login.user, permissions)
    operations = (Operation.CONNECT, *(_FOLDER_OPERATIONS if permissions.is_folder else _FILE_OPERATIONS))
    groups = (trustee for trustee in login.user.trustees if trustee.startswith(OWNING_GROUP))
    return EffectiveAccess(
        decisions={operation: evaluation.decide(operation) for operation in operations},
        groups=tuple(sorted(filter(None, map(permissions.names.get, groups)))),
        notes=(*evaluation.traversal_notes(), *rules.notes(login)),
    )


class _AccessEvaluation:
    def __init__(self, rules: ShareRules, login: ShareLogin, user: UserIdentity, permissions: Permissions) -> None:
        self._rules = rules
        self._login = login
        self._user = user
        self._permissions = permissions
        self._identity = rules.file_identity(login, user)
        *self._ancestors, self._path = permissions.posix_acls
        parts = PurePosixPath(permissions.path).parts
        self._depth = len(parts[1:] if rules.share.has_user_directories else parts)  # Below the client's top folder
        self._dropped_groups = self._find_dropped_groups()

    def decide(self, operation: Operation) -> AccessDecision:
        """Return the first refusal, or else the last check, which is the most specific one."""
        checks = list(self._connection_checks())
        if operation is not Operation.CONNECT:
            checks += [*self._share_checks(operation), *self._file_checks(operation)]
        return next((check for check in checks if not check.is_allowed), checks[-1])

    def _connection_checks(self) -> Iterator[AccessDecision]:
        yield self._rules.admission(self._login, self._user)
        reading = self._share_acl(_READ_DATA)
        if not reading.is_allowed and not self._share_acl(_WRITE_DATA).is_allowed:
            yield reading

    def _share_checks(self, operation: Operation) -> Iterator[AccessDecision]:
        if self._rules.share.has_user_directories and self._permissions.path.partition("/")[0] != self._user.name:
            reason = _("The user sees only the folder {name} of this share.").format(name=self._user.name)
            yield AccessDecision(is_allowed=False, reason=reason)
        if operation not in (Operation.LIST, Operation.READ):
            reason = self._rules.read_only_reason(self._login, self._user)
            yield AccessDecision(is_allowed=not reason, reason=reason)
            yield self._share_acl(_WRITE_DATA)
            is_exempt = operation is Operation.DELETE and parse_smb_bool(self._rules.value("delete readonly"))
            if self._permissions.has_read_only_attribute and not is_exempt:
                yield AccessDecision(is_allowed=False, reason=_("The file has the read-only attribute."))
        yield self._share_acl(_WINDOWS_RIGHTS[operation])

    def _file_checks(self, operation: Operation) -> Iterator[AccessDecision]:
        if reason := self._root_reason():
            yield AccessDecision(is_allowed=True, reason=reason)
            return
        yield from (self._posix(path, stat.S_IXOTH) for path in self._ancestors if not self._is_opened_by_listing(path))
        if operation is Operation.DELETE:
            yield self._deletion()
            return
        is_windows = self._permissions.acl.kind is AclKind.WINDOWS
        if is_windows:
            yield self._windows(self._permissions.acl, _WINDOWS_RIGHTS[operation], self._path)
        rights = _POSIX_RIGHTS[operation]
        # Samba changes into the top folder before it serves any request, and lists only what it can look up.
        if not self._depth or (operation is Operation.LIST and not self._may_cache_names()):
            rights |= stat.S_IXOTH
        posix = self._posix(self._path, rights)
        if not is_windows or not posix.is_allowed:
            yield posix

    def _is_opened_by_listing(self, folder: str) -> bool:
        """GlusterFS checks x only when it looks up a name, and a listing puts all names into the kernel's cache."""
        if not self._may_cache_names():
            return False
        below_top_folder = self._ancestors[len(self._ancestors) - self._depth + 1 :]
        return folder in below_top_folder and self._posix(folder, stat.S_IROTH).is_allowed

    def _may_cache_names(self) -> bool:
        node = self._rules.node
        share = self._rules.share
        if mount := node.mount_of(share.path):
            return "entry-timeout" in node.long_mount_caches.get(mount.path, "")
        return share.uses_libgfapi

    @property
    def _has_posix_checks(self) -> bool:
        return self._rules.share.share_volume.supports(VolumeFeature.POSIX_CHECKS)

    def traversal_notes(self) -> Iterator[str]:
        for path in () if self._has_posix_checks else self._ancestors:
            if self._root_reason() or self._posix(path, stat.S_IXOTH).is_allowed:
                continue
            if self._is_opened_by_listing(path):
                text = _("The user lacks x on {path}, but GlusterFS lets the user in just after listing that folder.")
            else:
                text = _("GlusterFS may not check x on {path} while others use its contents. Restrict those too.")
            yield text.format(path=path)

    def _root_reason(self) -> str:
        if "user:0" in self._identity.trustees:
            return _("Files are accessed as root.")
        return self._rules.listing_reason("admin users", self._login, self._user)

    def _deletion(self) -> AccessDecision:
        """With a Windows ACL, Samba deletes as root if the file system refuses."""
        acl = self._permissions.acl
        folder = self._ancestors[-1]
        if acl.kind is AclKind.POSIX:
            return self._sticky_refusal() or self._posix(folder, stat.S_IWOTH | stat.S_IXOTH)
        assert self._permissions.parent_acl is not None
        own = self._windows(acl, _WINDOWS_RIGHTS[Operation.DELETE], self._path)
        through_folder = self._sticky_refusal() or self._windows(self._permissions.parent_acl, _DELETE_CHILD, folder)
        return through_folder if through_folder.is_allowed and not own.is_allowed else own

    def _sticky_refusal(self) -> AccessDecision | None:
        *_above, folder, file = self._permissions.posix_acls.values()
        if folder.control & stat.S_ISVTX and self._identity.trustees.isdisjoint((folder.owner, file.owner)):
            reason = _("The folder has the sticky bit, so users can delete only their own files.")
            return AccessDecision(is_allowed=False, reason=reason)
        return None

    def _share_acl(self, right: int) -> AccessDecision:
        source = _("Share permissions (sharesec)")
        names = self._permissions.names
        return check_windows_acl(self._login.share_acl, self._user.trustees, right, names=names, source=source)

    def _windows(self, acl: Acl, right: int, path: str) -> AccessDecision:
        trustees = self._identity.trustees
        if acl.owner in trustees:
            trustees |= {OWNER_RIGHTS}
        source = _("Windows ACL of {path}").format(path=path)
        return check_windows_acl(acl.entries, trustees, right, names=self._permissions.names, source=source)

    def _posix(self, path: str, rights: int) -> AccessDecision:
        acl = self._permissions.posix_acls[path]
        trustees = self._identity.trustees
        names = self._permissions.names
        on_node = check_posix_acl(acl, trustees, rights, names=names, path=path)
        on_bricks = check_posix_acl(acl, trustees - self._dropped_groups, rights, names=names, path=path)
        if on_bricks.is_allowed or not on_node.is_allowed:
            return on_node
        text = _(
            "But GlusterFS ignores that group: without the volume option server.manage-gids, "
            "only the user's {count} groups with the lowest IDs count."
        )
        reason = join_sentences(on_node.reason, text.format(count=_MAX_BRICK_GROUPS))
        return AccessDecision(is_allowed=False, reason=reason)

    def _find_dropped_groups(self) -> set[str]:
        """Return the user's groups that the mount does not send to the bricks."""
        if self._has_posix_checks or any(
            volume.name == self._rules.share.volume and volume.resolves_groups for volume in self._rules.node.volumes
        ):
            return set()
        groups = [trustee for trustee in self._identity.trustees if trustee.startswith(OWNING_GROUP)]
        groups.sort(key=lambda group: int(group.removeprefix(OWNING_GROUP)))
        return set(groups[_MAX_BRICK_GROUPS:]) - (self._login.forced_group or {self._identity.primary_group})
