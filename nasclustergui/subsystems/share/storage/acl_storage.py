"""Find out where and how a share keeps its ACLs, or refuse the share."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.internal_names import is_internal_name
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.permissions import AclKind, AclStorage
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.storage.lookup import storage_of

_OTHER_ACL_MODULES = ("acl_tdb", "nfs4acl_xattr", "xattr_tdb", "fake_acls", "fake_perms")
# Samba derives the inheritable entries of a folder without a stored ACL from the masks and modes.
_ACL_PARAMETERS = (
    "acl_xattr:",
    "acl map full control",
    "map acl inherit",
    "create mask",
    "directory mask",
    "force create mode",
    "force directory mode",
)


def storage_nodes(state: ShareState, share: SmbShare) -> list[ShareNode]:
    """Return the nodes on which the share's files can be reached now. Raises InvalidInput if there is none."""
    if not share.volume or share.uses_libgfapi or "%" in share.path:
        raise InvalidInput(_("Permissions are available only for shares with a fixed path on a mounted volume."))
    candidates = storage_of(state, share).working_nodes()
    nodes = [node for node in candidates if node.name in share.nodes and _reaches(node, share.path)]
    if not nodes:
        raise InvalidInput(_("No node can reach {path} now.").format(path=share.path))
    return nodes


def _reaches(node: ShareNode, path: str) -> bool:
    directory = node.directory(path)
    is_hung = directory is not None and directory.is_hung
    return not (node.error or node.config_error or is_hung) and node.is_on_mounted_volume(path)


def share_storage(node: ShareNode, share: SmbShare) -> AclStorage:
    for module in share.vfs_modules:
        if module in _OTHER_ACL_MODULES:
            raise InvalidInput(_("The ACLs of Samba's module {name} are not supported.").format(name=module))
    mount = node.mount_of(share.path)
    assert mount is not None
    if "acl_xattr" not in share.vfs_modules:
        return AclStorage(share.path, mount.path, AclKind.POSIX)
    options = {name: value for name, value in share.parameters.items() if name.startswith(_ACL_PARAMETERS)}
    return AclStorage(share.path, mount.path, AclKind.WINDOWS, options)


def normalize_path(text: str, *, is_whole_volume: bool = True) -> str:
    """Return a path within a share without outer slashes. Raises InvalidInput."""
    parts = [part for part in text.split("/") if part not in ("", ".")]
    if "\0" in text or ".." in parts or (is_whole_volume and parts and is_internal_name(parts[0])):
        raise InvalidInput(_("Enter a path inside the share, such as projects/2027."), field="path")
    return "/".join(parts)
