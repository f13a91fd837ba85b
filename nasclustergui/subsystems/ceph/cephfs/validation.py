"""Check what users enter, and look up the objects that they name. A location is written as FILESYSTEM:/PATH."""

from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.subsystems.ceph.cephfs.model import ROOT, CephFsDirectory, CephFsKey, FileSystemContents
from nasclustergui.subsystems.ceph.failover_volumes import check_not_failover_key
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState

SNAPSHOT_FOLDER = ".snap"
_MAX_NAME_BYTES = 255


def require_file_system(state: CephState, name: str) -> CephFileSystem:
    file_system = state.file_system(name)
    if file_system is None:
        raise NotFound(_("There is no file system “{name}”.").format(name=printable(name)), field="file_system")
    if name.startswith("-"):
        raise InvalidInput(_("“{name}” is not a valid name.").format(name=name), field="file_system")
    return file_system


def parse_location(location: str) -> tuple[str, str]:
    """Return the file system and the normalized path."""
    file_system, _colon, path = location.partition(":")
    if not path.startswith(ROOT):
        text = _("“{name}” does not have the form {form}.")
        raise InvalidInput(text.format(name=printable(location), form="FILESYSTEM:/PATH"), field="path")
    names = [name for name in path.split("/") if name]
    for name in names:
        is_too_long = len(name.encode("utf-8", "replace")) > _MAX_NAME_BYTES
        if name in (".", "..", SNAPSHOT_FOLDER) or "\0" in name or is_too_long:
            raise InvalidInput(_("“{name}” is not a valid name.").format(name=printable(name)), field="path")
    return file_system, ROOT + "/".join(names)


def require_directories(state: CephState, file_system: str) -> FileSystemContents:
    """Return the file system's contents, if its directories have been listed."""
    require_file_system(state, file_system)
    contents = state.cephfs.contents_of(file_system)
    if contents is None or contents.directories_error:
        text = _("The directories of {name} have not been read.").format(name=file_system)
        raise InvalidInput(text, hint=contents.directories_error if contents else "")
    return contents


def require_directory(state: CephState, location: str) -> CephFsDirectory:
    file_system, path = parse_location(location)
    directory = require_directories(state, file_system).directory(path)
    if directory is None:
        text = _("The directory {location} is not listed.").format(location=printable(location))
        hint = _("Create it. If it exists below the listed levels, that only adds it to the list.")
        raise NotFound(text, hint=hint, field="path")
    return directory


def entity_name(name: str) -> str:
    return f"client.{name.removeprefix('client.')}"


def require_keys(state: CephState) -> tuple[CephFsKey, ...]:
    if not state.cephfs.is_loaded or state.cephfs.keys_error:
        raise InvalidInput(_("The keys have not been read."), hint=state.cephfs.keys_error)
    return state.cephfs.keys


def require_key(state: CephState, name: str) -> CephFsKey:
    """Return a key that is only for CephFS. Others, such as client.admin, are neither revealed nor deleted."""
    check_not_failover_key(entity_name(name))
    require_keys(state)
    key = state.cephfs.key(entity_name(name))
    if key is None:
        raise NotFound(_("There is no CephFS key “{name}”.").format(name=printable(name)), field="name")
    if key.has_other_uses:
        text = _("{name} grants more than access to CephFS.").format(name=key.entity)
        raise InvalidInput(text, hint=_("Manage it with “ceph auth”."), field="name")
    return key
