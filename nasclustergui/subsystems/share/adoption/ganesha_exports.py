"""Translate the configuration of NFS-Ganesha, as ganesha-export-config(8) describes it."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from itertools import takewhile
from typing import Literal

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.adoption.client_rules import (
    ClientRule,
    adoption_error,
    cannot_keep,
    merge_rules,
    volume_location,
)
from nasclustergui.subsystems.share.adoption.model import AdoptedExports
from nasclustergui.subsystems.share.model.nfs import ALL_CLIENTS, NfsConfig, NfsExport, Squash
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.shares import parse_smb_bool
from nasclustergui.subsystems.share.nfs.config import render_config

_CLIENT_DEFAULTS = {
    "access_type": "none",
    "squash": "root",
    "anonymous_uid": "-2",
    "anonymous_gid": "-2",
    "protocols": "3,4",
    "privilegedport": "false",
    "sectype": "none,sys",
    "transports": "tcp",
    "manage_gids": "false",
}
_EXPORT_SETTINGS = ("export_id", "path", "pseudo", "disable_acl", *_CLIENT_DEFAULTS)
_ACCESS_TYPES: dict[str, Literal["rw", "ro", "none"]] = {"rw": "rw", "ro": "ro", "none": "none"}
_SQUASHES = {
    **dict.fromkeys(("root", "rootsquash"), Squash.ROOT),
    **dict.fromkeys(("all", "allsquash", "allanonymous"), Squash.ALL),
    **dict.fromkeys(("none", "norootsquash", "noidsquash"), Squash.NONE),
}
_MAX_EXPORT_ID = 60000  # Later exports get higher IDs, of which Ganesha has 65,535.


@dataclass
class _Block:
    """Its name and those of its settings are in lower case."""

    name: str
    settings: dict[str, str] = field(default_factory=dict)
    blocks: list[_Block] = field(default_factory=list)

    def children(self, name: str) -> list[_Block]:
        return [block for block in self.blocks if block.name == name]

    def settings_of(self, name: str) -> dict[str, str]:
        return {key: value for block in self.children(name) for key, value in block.settings.items()}

    def require_only(self, settings: Collection[str], blocks: Collection[str] = ()) -> None:
        for name, value in self.settings.items():
            if name not in settings:
                raise cannot_keep(f"{name} = {value}")
        for block in self.blocks:
            if block.name not in blocks:
                raise cannot_keep(f"{self.name} {{ {block.name} }}")


def translate_ganesha_config(tokens: Iterable[str], node: ShareNode, local_hosts: Collection[str]) -> AdoptedExports:
    """`local_hosts` are the names of the pool's own servers. Raises InvalidInput if access cannot be kept."""
    root = _parse_block("", iter(tokens))
    for defaults in root.children("export_defaults"):
        defaults.require_only(_CLIENT_DEFAULTS)
    exports = []
    differences: list[str] = []
    for block in root.children("export"):
        try:
            export = _translate_export(root, block, _location(block, node, local_hosts))
        except InvalidInput as error:
            raise adoption_error(block.settings.get("pseudo") or block.settings.get("path", ""), error) from error
        exports.append(export)
        differences += _export_differences(root, block, export)
    return AdoptedExports(tuple(exports), (*differences, *_server_differences(root)) if exports else ())


def _parse_block(name: str, tokens: Iterator[str]) -> _Block:
    block = _Block(name)
    for word in takewhile("}".__ne__, tokens):
        key = word.lower()
        operator = next(tokens, "")
        if operator == "{":
            block.blocks.append(_parse_block(key, tokens))
        elif operator == "=" and key not in block.settings:
            block.settings[key] = "".join(part.strip("\"'") for part in takewhile(";".__ne__, tokens))
        else:
            raise InvalidInput(_("Ganesha's configuration is not understood at “{text}”.").format(text=word))
    return block


def _location(block: _Block, node: ShareNode, local_hosts: Collection[str]) -> tuple[str, str]:
    fsal = _Block("fsal", block.settings_of("fsal"))
    back_end = fsal.settings.get("name", "").upper()
    if back_end not in ("GLUSTER", "VFS"):
        raise cannot_keep(f"FSAL {back_end}")
    fsal.require_only(("name", "hostname", "volume", "volpath"))
    if back_end == "VFS":
        return volume_location(node, block.settings.get("path", ""))
    if (host := fsal.settings.get("hostname", "")) not in ("localhost", "127.0.0.1", *local_hosts):
        raise cannot_keep(f"hostname = {host}")
    return fsal.settings.get("volume", ""), fsal.settings.get("volpath", "").strip("/")


def _translate_export(root: _Block, block: _Block, location: tuple[str, str]) -> NfsExport:
    block.require_only(_EXPORT_SETTINGS, blocks=("client", "fsal"))
    settings = _CLIENT_DEFAULTS | root.settings_of("export_defaults") | block.settings
    export_id = _number(settings, "export_id")
    if not 0 < export_id <= _MAX_EXPORT_ID:
        raise cannot_keep(f"export_id = {export_id}")
    core = root.settings_of("nfs_core_param")
    versions = _versions(core.get("protocols") or core.get("nfs_protocols", "3,4"))
    name = (settings.get("pseudo") or settings.get("path", "")).strip("/")
    export = NfsExport(name, *location, versions=versions, id=export_id)
    rules: list[ClientRule] = []
    for client in block.children("client"):
        client.require_only(("clients", *_CLIENT_DEFAULTS))
        names = _items(client.settings.get("clients", ""))
        rules += (_rule(export, clients, settings | client.settings) for clients in names)
    return merge_rules([*rules, _rule(export, ALL_CLIENTS, settings)])


def _rule(export: NfsExport, clients: str, settings: Mapping[str, str]) -> ClientRule:
    access = settings["access_type"].lower()
    squash = settings["squash"].lower().replace("_", "")
    supported = {
        "access_type": access in _ACCESS_TYPES,
        "squash": squash in _SQUASHES,
        "sectype": set(_items(settings["sectype"])) - {"none"} == {"sys"},
        "transports": set(_items(settings["transports"])) - {"udp"} == {"tcp"},
        "manage_gids": not parse_smb_bool(settings["manage_gids"]),
    }
    for name, is_supported in supported.items():
        if not is_supported:
            raise cannot_keep(f"{name} = {settings[name]}")
    export = replace(
        export,
        squash=_SQUASHES[squash],
        anonymous_uid=_number(settings, "anonymous_uid") % 2**32,
        anonymous_gid=_number(settings, "anonymous_gid") % 2**32,
        versions=tuple(version for version in _versions(settings["protocols"]) if version in export.versions),
        allows_any_port=not parse_smb_bool(settings["privilegedport"]),
    )
    return ClientRule(clients, _ACCESS_TYPES[access], export)


def _items(value: str) -> list[str]:
    return value.lower().replace(",", " ").split()


def _versions(value: str) -> tuple[int, ...]:
    if "9p" in _items(value):
        raise cannot_keep(f"protocols = {value}")
    return tuple(version for version in (3, 4) if str(version) in value)


def _number(settings: Mapping[str, str], name: str) -> int:
    try:
        return int(settings.get(name, ""), 0)
    except ValueError:
        raise cannot_keep(f"{name} = {settings.get(name, '')}") from None


def _export_differences(root: _Block, block: _Block, export: NfsExport) -> Iterator[str]:
    settings = _CLIENT_DEFAULTS | root.settings_of("export_defaults") | block.settings
    core = root.settings_of("nfs_core_param")
    if block.settings_of("fsal")["name"].upper() != "GLUSTER":
        yield _("File handles change, so clients must mount again.")
    if not parse_smb_bool(settings.get("disable_acl", "")):
        yield _("Clients cannot see or change ACLs.")
    if "none" in _items(f"{settings['sectype']},{block.settings_of('client').get('sectype', '')}"):
        yield _("Clients can no longer mount with sec=none.")
    if 4 in export.versions and not parse_smb_bool(root.settings_of("nfsv4").get("only_numeric_owners", "")):
        yield _("NFS 4 reports owners as numbers instead of names.")
    if 3 not in export.versions:
        return
    if any(parse_smb_bool(core.get(name, "true")) for name in ("enable_nlm", "enable_rquota", "enable_udp")):
        yield _("NFS 3 has no locks, quota queries or UDP.")
    path = settings.get("path", "")
    if path.rstrip("/") != export.path and not parse_smb_bool(core.get("mount_path_pseudo", "")):
        yield _("NFS 3 clients must mount {new} instead of {old}.").format(new=export.path, old=path)


def _server_differences(root: _Block) -> Iterator[str]:
    core = root.settings_of("nfs_core_param")
    for name, default in (("bind_addr", "0.0.0.0"), ("nfs_port", "2049")):
        if core.get(name, default) != default:
            raise cannot_keep(f"{name} = {core[name]}")
    own_text = re.sub(r"#.*", "", render_config(NfsConfig()))
    own = _parse_block("", iter(re.findall(r"[{}=;]|[^\s{}=;]+", own_text)))
    dropped = [
        f"{name} = {value}"
        for block in root.blocks
        if block.name not in ("export", "export_defaults", "log")
        for name, value in block.settings.items()
        if not name.endswith("protocols") and own.settings_of(block.name).get(name, "").lower() != value.lower()
    ]
    if dropped:
        yield _("These server settings no longer apply: {settings}.").format(settings="; ".join(dropped))
