"""Parse and check the settings of an import."""

import posixpath
import re
from dataclasses import replace
from urllib.parse import unquote

from nasclustergui.core.errors import InvalidInput, raise_first_invalid
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.file_import.health import move_back_advice
from nasclustergui.subsystems.share.file_import.model import (
    REQUIRED_CREDENTIALS,
    ImportCredential,
    ImportCredentials,
    ImportDestination,
    ImportPermissions,
    ImportSource,
    ImportSourceKind,
    ImportSpec,
)
from nasclustergui.subsystems.share.home_folders.conflicts import has_subvolume_homes
from nasclustergui.subsystems.share.model.permissions import AclKind
from nasclustergui.subsystems.share.model.shares import SmbShare, parse_smb_bool
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.storage.acl_storage import share_storage, storage_nodes

SOURCE_FORMS = r"\\SERVER\SHARE, ssh://root@HOST/PATH, /PATH"
_QUOTES = "\"'“”„‘’"
_PORTS = {ImportSourceKind.SSH: 22, ImportSourceKind.SMB: 445}
_HOST = r"(?P<host>[A-Za-z0-9][A-Za-z0-9_.-]*|\[[0-9A-Fa-f:.]+\])"
_ADDRESS = re.compile(rf"(?P<kind>ssh|smb)://((?P<user>[^:/]+)@)?{_HOST}(:(?P<port>[1-9][0-9]{{0,4}}))?(?P<path>/.*)")
_SSH_USER = re.compile(r"\w[\w.@-]*", re.ASCII)
_UNUSABLE_FOLDER = re.compile(r'[\\:*?"<>|]|[. ](/|$)|(^|/)\.(ctdb|snaps|meta|glusterfs|trashcan|nascluster-)')


def parse_source(address: str, user: str = "") -> ImportSource:
    """`user` is for an SMB address that names none. The error never repeats the address, which may hold a password."""
    is_smb_url = address.strip().strip(_QUOTES).strip().startswith("smb://")
    address = _as_url_or_path(address)
    source = ImportSource(ImportSourceKind.PATH, address)
    if match := _ADDRESS.fullmatch(address):
        kind = ImportSourceKind(match["kind"])
        port = int(match["port"] or _PORTS[kind])
        user = match["user"] or (user.strip().replace("/", "\\") if kind is ImportSourceKind.SMB else "")
        path = match["path"]
        if is_smb_url:  # As a Mac writes it. In a UNC path, % is an ordinary character.
            path = _unescape(path)
            user = _unescape(user).replace(";", "\\") if match["user"] else user
        source = ImportSource(kind, path, host=match["host"].strip("[]"), port=port, user=user)
    path = posixpath.normpath(source.path)
    has_valid_user = source.kind is not ImportSourceKind.SSH or _SSH_USER.fullmatch(source.user)
    if not (re.match("/[^/]", path) and (address + path).isprintable() and has_valid_user and source.port < 2**16):
        text = _("Enter the source as {forms}, without a password.").format(forms=SOURCE_FORMS)
        raise InvalidInput(text, field="source")
    return replace(source, path=path)


def _unescape(text: str) -> str:
    try:
        return unquote(text, errors="strict")
    except UnicodeDecodeError:
        return text


def _as_url_or_path(address: str) -> str:
    """Remove the quotes around a pasted address, and convert UNC paths and rsync's USER@HOST:/PATH."""
    address = address.strip()
    if address.startswith(tuple(_QUOTES)) and address.endswith(tuple(_QUOTES)):
        address = address[1:-1].strip()
    if re.match(r"[A-Za-z]:(\\|$)", address):
        text = _("A drive letter means nothing to the cluster.")
        raise InvalidInput(text, hint=_("Enter the share's address. On Windows, “net use” shows it."), field="source")
    if address.startswith(("\\\\", "//")):
        address = "smb:" + address.replace("\\", "/")
    if re.fullmatch("smb://[^/]+/*", address):
        raise InvalidInput(_("Add the share's name after the server's."), field="source")
    return re.sub(rf"^([\w.-]+@{_HOST}):/", r"ssh://\1/", address)


def source_address(source: ImportSource) -> str:
    if source.kind is ImportSourceKind.PATH:
        return source.path
    user = f"{source.user}@" if source.user else ""
    if source.kind is ImportSourceKind.SMB:
        return f"smb://{user.replace('%', '%25')}{_server(source)}{source.path.replace('%', '%25')}"
    return f"ssh://{user}{_server(source)}{source.path}"


def address_without_smb_user(source: ImportSource) -> str:
    """Return an SMB address as Windows writes it, and any other as `source_address` does."""
    if source.kind is ImportSourceKind.SMB:
        return f"//{_server(source)}{source.path}".replace("/", "\\")
    return source_address(source)


def _server(source: ImportSource) -> str:
    host = f"[{source.host}]" if ":" in source.host else source.host
    return host if source.port == _PORTS[source.kind] else f"{host}:{source.port}"


def default_permissions(share: SmbShare, source: ImportSource) -> ImportPermissions:
    """Only a source over SSH is sure to name its users, and a forced group makes their groups pointless."""
    is_mapped = source.kind is ImportSourceKind.SSH and not share.parameter_value("force group")
    return ImportPermissions.SOURCE if is_mapped else ImportPermissions.SHARE


def suggested_permissions(share: SmbShare, source: ImportSource) -> ImportPermissions:
    """Return the window's default, which also keeps the ACLs of an SMB source if the share can hold them."""
    if source.kind is ImportSourceKind.SMB and not share.parameter_value("force group"):
        return ImportPermissions.SOURCE if "acl_xattr" in share.vfs_modules else ImportPermissions.SHARE
    return default_permissions(share, source)


def import_nodes(state: ShareState, share: SmbShare) -> list[str]:
    """Return the nodes that can run an import. Raises InvalidInput if there is none."""
    if share.volume and not share.uses_libgfapi and "%" not in share.path:
        names = [
            node.name
            for node in storage_nodes(state, share)
            if (share.share_volume.has_holder or any(volume.name == share.volume for volume in node.volumes))
            and (mount := node.mount_of(share.path))
            and not mount.directory
        ]
        if names:
            return names
    raise InvalidInput(_("Files can be imported only into a share with a fixed path on a mounted volume of the pool."))


def find_destination(state: ShareState, name: str, node_name: str) -> ImportDestination:
    """Raises InvalidInput unless the node can import into the share."""
    destination = describe_destination(state, name, node_name)
    # The import renames files into place, which btrfs refuses between subvolumes.
    if has_subvolume_homes(state.require_share(name)):
        text = _("On a failover volume, files cannot be imported into a share with a limit per user.")
        raise InvalidInput(text, hint=_("Remove that limit, and set it again after the import."))
    return destination


def describe_destination(state: ShareState, name: str, node_name: str) -> ImportDestination:
    share = state.require_share(name)
    node = state.node(node_name)
    if node is None or node_name not in import_nodes(state, share):
        text = _("{node} cannot reach the files of {name} now.").format(node=node_name, name=share.name)
        hint = move_back_advice(share.volume, node_name) if share.share_volume.has_holder else ""
        raise InvalidInput(text, field="node", hint=hint)
    storage = share_storage(node, share)
    return ImportDestination(
        volume=share.volume,
        directory=share.directory,
        mount=storage.mount,
        has_windows_acls=storage.kind is AclKind.WINDOWS,
        has_streams="streams_xattr" in share.vfs_modules,
        has_user_directories=share.has_user_directories,
        admits_guests=parse_smb_bool(share.parameter_value("guest ok")),
    )


def validate_spec(spec: ImportSpec) -> None:
    is_mapped = spec.permissions is ImportPermissions.SOURCE
    if spec.destination.has_user_directories and not is_mapped and not spec.folder:
        raise InvalidInput(_("The folders of this share are private. Choose one user's folder."), field="folder")
    raise_first_invalid(
        {
            "user": (
                spec.source.kind is ImportSourceKind.SMB and not _is_smb_user(spec.source.user),
                _("Enter the user for the source as NAME, DOMAIN\\NAME or NAME@DOMAIN."),
            ),
            "folder": (
                not spec.folder.isprintable() or bool(_UNUSABLE_FOLDER.search(spec.folder)),
                _("Enter a path inside the share, such as projects/2027."),
            ),
            "permissions": (
                is_mapped and spec.source.kind is ImportSourceKind.SMB and not spec.destination.has_windows_acls,
                _("Only a share with Windows ACLs can hold the permissions of an SMB source. Use the share's own."),
            ),
            "exclude": (
                any("/" in pattern for pattern in spec.excludes),
                _("A pattern matches the name of a file or folder, so it cannot contain a slash."),
            ),
            "encoding": (not _is_name_encoding(spec.encoding), _("Enter an encoding such as cp1252 or cp850.")),
        }
    )


def _is_smb_user(user: str) -> bool:
    return bool(user) and user.isprintable() and ":" not in user


def _is_name_encoding(encoding: str) -> bool:
    try:
        return b"a.txt".decode(encoding, "replace") == "a.txt"
    except LookupError, ValueError:
        return False


def validate_credentials(kind: ImportSourceKind, credentials: ImportCredentials, *, has_stored: bool) -> None:
    messages = {
        ImportCredential.SSH_KEY: _("SSH needs a private key without a passphrase."),
        ImportCredential.KNOWN_HOSTS: _("SSH needs a known_hosts file with the source's host key."),
        ImportCredential.PASSWORD: _("Enter the password for the source."),
    }
    for name in REQUIRED_CREDENTIALS[kind]:
        value = credentials.get(name, "")
        is_valid = "PRIVATE KEY" in value if name is ImportCredential.SSH_KEY else bool(value)
        if not is_valid and (name in credentials or not has_stored):
            raise InvalidInput(messages[name], field=name)
