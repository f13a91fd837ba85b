"""Write Ganesha's configuration file, and read back the settings that it was generated from."""

import json
import re
from ipaddress import ip_network

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.internal_names import CLUSTER_LOCK
from nasclustergui.machines.files import parse_settings
from nasclustergui.subsystems.share.model.failover import failover_mount_point
from nasclustergui.subsystems.share.model.nfs import ALL_CLIENTS, NFS_VERSIONS, NfsConfig, NfsExport, NfsServer, Squash

CONFIG_FILE = "/etc/ganesha/nascluster.conf"
EVENT_SCRIPT = "/etc/ctdb/events/legacy/09.nascluster-nfs.script"
MOUNT_PORT = 20048
RPCBIND_PORT = 111
GRACE_SECONDS = 30
VOLUME_GRACE_SECONDS = 60  # It ends sooner once all clients have returned.
_SETTINGS_PREFIX = "# settings: "
_SQUASH_OPTIONS = {Squash.ROOT: "root_squash", Squash.ALL: "all_squash", Squash.NONE: "no_root_squash"}


def render_config(config: NfsConfig) -> str:
    """Return the file for validated settings. It is the same on all nodes."""
    minor_versions = _minor_versions(config)
    server = f"""\
# Written by NAS Cluster GUI. Changes to this file are overwritten.
NFS_CORE_PARAM {{
    Protocols = {"3, 4" if minor_versions else "3"};
    MNT_Port = {MOUNT_PORT};
    Mount_Path_Pseudo = true;
    Clustered = true;
    Enable_NLM = false;
    Enable_RQUOTA = false;
    Enable_UDP = false;
    Allow_Set_Io_Flusher_Fail = true;
}}
# With cached directories, a listing fails or crashes the server if another node deletes a file meanwhile.
MDCACHE {{
    Dir_Chunk = 0;
}}
NFSv4 {{
    Minor_Versions = {minor_versions or "0"};
    Lease_Lifetime = {GRACE_SECONDS};
    Grace_Period = {GRACE_SECONDS};
    RecoveryRoot = "/var/lib/nascluster/nfs-recovery";
    Server_Scope = "nascluster";
    Only_Numeric_Owners = true;
}}
"""
    exports = "".join(map(_render_export, (*config.node_exports, *config.probe_exports)))
    for volume_exports in config.exports_by_failover_volume.values():
        exports += _render_volume_server(config, volume_exports[0]) + "".join(map(_render_export, volume_exports))
    settings = to_json_data(config)
    # The file of an earlier release must not look as if it had been edited.
    for export in (*settings["exports"], *settings["probe_exports"]):
        if not export["allows_any_port"]:
            del export["allows_any_port"]
        if not export["volume_port"]:
            del export["volume_port"]
    if config.has_node_servers:
        del settings["has_node_servers"]
    if not config.has_volume_servers:
        del settings["has_volume_servers"]
    if not config.probe_exports:
        del settings["probe_exports"]
    return f"{server}{exports}{_SETTINGS_PREFIX}{json.dumps(settings)}\n"


def parse_config(node: str, text: str) -> NfsConfig:
    """Return the settings in the file's last comment. Raises UnexpectedOutput."""
    settings = text.rpartition(f"\n{_SETTINGS_PREFIX}")[2].partition("\n")[0]
    try:
        return parse_settings(NfsConfig, settings, node=node, path=CONFIG_FILE)
    except UnexpectedOutput as error:
        message = join_sentences(str(error), _("Copy the file from another node."))
        raise UnexpectedOutput(message, details=error.details) from error


def is_edited_by_hand(server: NfsServer) -> bool:
    return server.config is not None and server.config_text != render_config(server.config)


def edited_exports(config: NfsConfig, text: str) -> list[NfsExport]:
    """Return the exports whose block in the file was changed or removed. Comments and layout do not count."""

    def essence(block: str) -> str:
        return re.sub(r"#(?!volume ).*|\s", "", block).lower()

    content = essence(text)
    return [export for export in config.exports if essence(_render_export(export)) not in content]


def _minor_versions(config: NfsConfig) -> str:
    return ", ".join(map(str, range(NFS_VERSIONS.index(config.highest_version))))


def _for_volume(volume: str, text: str) -> str:
    """The node's own server skips these lines as comments. The volume's holder extracts them."""
    return "".join(f"#volume {volume}: {line}\n" for line in text.removesuffix("\n").split("\n"))


def _render_volume_server(config: NfsConfig, export: NfsExport) -> str:
    """Samba changes the same files, so Ganesha caches neither directories nor attributes."""
    text = f"""\
NFS_CORE_PARAM {{
    Protocols = 4;
    NFS_Port = {export.port};
    Clustered = false;
    Enable_NLM = false;
    Enable_RQUOTA = false;
    Enable_UDP = false;
    Allow_Set_Io_Flusher_Fail = true;
}}
MDCACHE {{
    Dir_Chunk = 0;
}}
EXPORT_DEFAULTS {{
    Attr_Expiration_Time = 0;
}}
NFSv4 {{
    Minor_Versions = {_minor_versions(config)};
    Lease_Lifetime = {GRACE_SECONDS};
    Grace_Period = {VOLUME_GRACE_SECONDS};
    RecoveryRoot = "{failover_mount_point(export.volume)}/{CLUSTER_LOCK}/nfs";
    Server_Scope = "nascluster-{export.volume}";
    Server_Owner = "nascluster-{export.volume}";
    Only_Numeric_Owners = true;
}}
"""
    return _for_volume(export.volume, text)


def _render_export(export: NfsExport) -> str:
    if export.share_volume.has_holder:
        path = f"/run/nascluster-exports/{export.volume}/files/{export.directory}"
        return _for_volume(export.volume, _render_block(export, path, ["Name = VFS"]))
    back_end = ["Name = GLUSTER", 'Hostname = "localhost"', f'Volume = "{export.volume}"']
    return _render_block(export, export.path, [*back_end, f'Volpath = "/{export.directory}"'])


def _render_block(export: NfsExport, path: str, back_end: list[str]) -> str:
    access = dict.fromkeys(export.read_write, "RW") | dict.fromkeys(export.read_only, "RO")
    versions = ", ".join(map(str, export.versions))
    # Ganesha applies the first block that matches.
    clients = "".join(
        f"    CLIENT {{ Clients = {network}; Access_Type = {access[network]}; Protocols = {versions}; }}\n"
        for network in sorted(access, key=_prefix_length, reverse=True)
    )
    settings = "".join(f"        {setting};\n" for setting in back_end)
    return f"""\
EXPORT {{
    Export_Id = {export.id};
    Path = "{path}";
    Pseudo = "{export.path}";
    Protocols = {versions};
    Transports = TCP;
    SecType = sys;
    Disable_ACL = true;
    PrivilegedPort = {"false" if export.allows_any_port else "true"};
    Squash = {_SQUASH_OPTIONS[export.squash]};
    Anonymous_Uid = {export.anonymous_uid};
    Anonymous_Gid = {export.anonymous_gid};
    Access_Type = None;
{clients}    FSAL {{
{settings}    }}
}}
"""


def _prefix_length(network: str) -> int:
    return 0 if network == ALL_CLIENTS else ip_network(network).prefixlen
