"""How clients connect to a share."""

import shlex
from urllib.parse import quote

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.share.config.parameters import share_spec
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.smb.server_name import NameRoute
from nasclustergui.subsystems.share.storage.lookup import storage_of


def server_addresses(state: ShareState, share: SmbShare, profile: Profile) -> list[str]:
    """Return the floating addresses if every clustered node has the share, or else those of its nodes."""
    clustered = {node.name for node in state.clustered_nodes}
    if state.public_addresses and clustered and clustered.issubset(share.nodes):
        return storage_of(state, share).client_addresses()
    return [node.host if (node := profile.node(name)) else name for name in share.nodes]


def server_names(state: ShareState, share: SmbShare, profile: Profile) -> list[str]:
    """Return what clients can connect to, the best first. Kerberos needs a name."""
    return list(filter(None, (storage_of(state, share).dns_name(), *server_addresses(state, share, profile))))


def connection_texts(share: SmbShare, server: str) -> dict[str, str]:
    """Return what to enter on each operating system."""
    is_ipv6 = ":" in server
    windows_server = f"{server.replace(':', '-')}.ipv6-literal.net" if is_ipv6 else server
    url_server = f"[{server}]" if is_ipv6 else server
    login = "guest" if share_spec(share).guest else "username=$USER"
    return {
        "Windows": f"\\\\{windows_server}\\{share.name}",
        "macOS": f"smb://{url_server}/{quote(share.name, safe='', errors='surrogateescape')}",
        "Linux": f"sudo mount -t cifs {shlex.quote(f'//{server}/{share.name}')} /mnt -o {login},uid=$USER",
    }


def unc_path(share: SmbShare, server: str) -> str:
    return connection_texts(share, server)["Windows"]


def name_json(share: SmbShare, route: NameRoute) -> dict[str, object]:
    """Return the keys that stand beside `connect`, which is the direct way. Both are null unless the name works."""
    texts = connection_texts(share, route.name)
    by_name = {system.lower(): text for system, text in texts.items()} if route.name else None
    return {"server_name": route.name or None, "connect_by_name": by_name}


def connection_lines(share: SmbShare, route: NameRoute, direct_server: str) -> list[tuple[str, str]]:
    """Return a label and a text for each system, by the server's name if that works, and then for the direct way."""
    lines = list(connection_texts(share, route.name or direct_server).items())
    if route.name:
        lines.append((_("Direct"), unc_path(share, direct_server)))
    return lines
