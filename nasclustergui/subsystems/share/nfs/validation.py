"""Check an export before it becomes part of Ganesha's configuration."""

import re
from collections.abc import Iterable
from dataclasses import replace
from ipaddress import ip_network

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.subsystems.share.config.validation import refuse_internal_directory, validate_directory
from nasclustergui.subsystems.share.model.nfs import ALL_CLIENTS, GANESHA_NOBODY, NfsExport
from nasclustergui.subsystems.share.reserved import is_probe_share

MAX_ID = 2**31 - 1  # Of users and groups


def split_clients(text: str) -> tuple[str, ...]:
    return tuple(text.replace(",", " ").split())


def validate_export(export: NfsExport, *, is_new: bool = True) -> NfsExport:
    """Return the export in its canonical form. Raises InvalidInput with the field."""
    name = export.name.removeprefix("/")
    parts = [name] if is_new else name.split("/")  # An adopted export keeps its path.
    if not all(re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9._-]{0,63}", part) for part in parts):
        text = _("An export's name has up to 64 letters (a to z), digits, dots, hyphens and underscores.")
        raise InvalidInput(text, field="name")
    if is_probe_share(name):
        raise InvalidInput(_("“{name}” cannot be the name of a share.").format(name=name), field="name")
    directory = export.directory.strip("/")
    validate_directory(directory)
    if is_new:
        refuse_internal_directory(directory)
    read_write = _parse_clients(export.read_write, field="read_write")
    read_only = _parse_clients(export.read_only, field="read_only")
    if not read_write and not read_only:
        raise InvalidInput(_("Name at least one client address or network."), field="read_write")
    if both := set(read_write) & set(read_only):
        text = _("{network} cannot be both writable and read-only.").format(network=min(both))
        raise InvalidInput(text, field="read_only")
    if not export.versions or not set(export.versions) <= {3, 4}:
        raise InvalidInput(_("Choose NFS 3, NFS 4 or both."), field="versions")
    volume = export.share_volume
    if 3 in export.versions and (reason := volume.missing_feature_reason(VolumeFeature.NFS_3)):
        raise InvalidInput(reason, field="versions")
    if not directory and (reason := volume.missing_feature_reason(VolumeFeature.WHOLE_VOLUME_EXPORT)):
        raise InvalidInput(reason, field="directory", hint=_("Export a directory instead."))
    anonymous_ids = {export.anonymous_uid, export.anonymous_gid} - (set() if is_new else {GANESHA_NOBODY})
    if not all(0 < number <= MAX_ID for number in anonymous_ids):
        raise InvalidInput(_("The anonymous IDs must be between 1 and {maximum}.").format(maximum=MAX_ID))
    return replace(
        export,
        name=name,
        directory=directory,
        read_write=read_write,
        read_only=read_only,
        versions=tuple(sorted(set(export.versions))),
    )


def _parse_clients(clients: Iterable[str], field: str) -> tuple[str, ...]:
    return tuple(sorted({parse_client(client, field) for client in clients}))


def parse_client(text: str, field: str) -> str:
    if text == ALL_CLIENTS:
        return text
    try:
        network = ip_network(text)
    except ValueError:
        network = None
    if network is None or network.network_address.is_unspecified or "%" in text:  # An IPv6 zone can be any text.
        hint = _("For example 192.168.1.0/24, or * for all clients.")
        raise InvalidInput(_("“{text}” is not an IP address or network.").format(text=text), hint=hint, field=field)
    return str(network.network_address if network.num_addresses == 1 else network)
