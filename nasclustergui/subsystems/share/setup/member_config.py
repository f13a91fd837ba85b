"""Read the configuration of a CTDB member, and adapt it for another node. It may have been written by hand."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.machines.config_copy import ConfigFile, read_config_files, read_differing_files, replace_words
from nasclustergui.machines.counterparts import network_counterparts
from nasclustergui.machines.fstab import unescape_mount_path
from nasclustergui.machines.programs.catalog import BIN_GUARD_DROP_IN
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.share.nfs.config import EVENT_SCRIPT
from nasclustergui.subsystems.share.setup.config import NODES_FILE
from nasclustergui.subsystems.share.setup.model import SmbNodeFacts

_SMB_CONF = "/etc/samba/smb.conf"
_FSTAB = "/etc/fstab"
_PUBLIC_ADDRESSES = "/etc/ctdb/public_addresses"
_ROOTS = ("/etc/samba", "/etc/ctdb", "/etc/systemd/system/ctdb.service.d", "/etc/systemd/system/smbd.service.d", _FSTAB)
_REFERENCE = re.compile(r"^\s*(?:include|username map)\s*=\s*(/.*\S)", re.MULTILINE | re.IGNORECASE)
_NETWORK_SETTING = re.compile(r"^\s*(?:interfaces|node address)\s*=.*", re.MULTILINE | re.IGNORECASE)


@dataclass(frozen=True)
class MemberConfig:
    """What a node needs of a member's configuration.

    Attributes:
        files: The other files that it lacks, without the nodes file.
        fstab_lines: The entries for GlusterFS volumes, by mount point.
    """

    smb_conf: ConfigFile
    files: Mapping[str, ConfigFile]
    fstab_lines: Mapping[str, str]


def read_member_config(nodes: Nodes, source: SmbNodeFacts, machine: SmbNodeFacts, job: Job) -> MemberConfig:
    """Raises InvalidInput if the configuration cannot work on the machine."""
    files = read_config_files(nodes[source.name], _ROOTS, job)
    requested = set(files)
    while referenced := {path for file in files.values() for path in _REFERENCE.findall(file.text)} - requested:
        requested |= referenced
        files |= read_config_files(nodes[source.name], referenced, job)
    if _SMB_CONF not in files:
        raise InvalidInput(_("{file} on {node} cannot be copied.").format(file=_SMB_CONF, node=source.name))
    files = adapt_files(files, source, machine)
    written_anew = (_SMB_CONF, _FSTAB, NODES_FILE, EVENT_SCRIPT, BIN_GUARD_DROP_IN)
    others = {path: file for path, file in files.items() if path not in written_anew}
    fstab = files[_FSTAB].text if _FSTAB in files else ""
    entries = re.finditer(r"^[ \t]*[^#\s]\S*[ \t]+(\S+)[ \t]+glusterfs\b.*", fstab, re.MULTILINE)
    return MemberConfig(
        smb_conf=files[_SMB_CONF],
        files=read_differing_files(nodes[machine.name], others, job),
        fstab_lines={unescape_mount_path(entry[1]).rstrip("/"): entry[0] for entry in entries},
    )


def adapt_files(files: Mapping[str, ConfigFile], source: SmbNodeFacts, machine: SmbNodeFacts) -> dict[str, ConfigFile]:
    """Put the machine's addresses and interfaces in place of the source's. Raises InvalidInput."""
    counterparts = network_counterparts(
        [(name, address) for address, name in source.interfaces.items()],
        [(name, address) for address, name in machine.interfaces.items()],
    )
    servers = counterparts | {source.name: machine.name}
    adapted = {}
    for path, file in files.items():
        if path == _PUBLIC_ADDRESSES:
            for address, interface in re.findall(r"^\s*([^#\s]+)[ \t]+([^\s,]+)", file.text, re.MULTILINE):
                if interface in source.interfaces.values() and interface not in counterparts:
                    message = _("{node} has no interface in the network of {address}.")
                    raise InvalidInput(message.format(node=machine.name, address=address))
            text = replace_words(file.text, counterparts)
        elif path == _FSTAB:
            text = re.sub(r"(?m)^[^\s:]+(?=:)", lambda host: servers.get(host[0], host[0]), file.text)
        else:
            text = _NETWORK_SETTING.sub(lambda line: replace_words(line[0], counterparts), file.text)
        if not machine.allows_realtime:
            text = text.replace("realtime scheduling = true", "realtime scheduling = false")
        adapted[path] = replace(file, text=text)
    return adapted
