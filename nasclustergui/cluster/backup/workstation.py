"""Collect this workstation's files for a backup, and work out where they belong on another one."""

import json
import os
from base64 import b64decode, b64encode
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path

from nasclustergui.cluster.backup.model import BackupGap, ClusterBackup, SavedWorkstation
from nasclustergui.cluster.setup.profile import find_profile_file
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.local import paths
from nasclustergui.local.authority import StoredAuthority
from nasclustergui.local.files import read_file
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.local.profiles import new_profile_file
from nasclustergui.remote.ssh.host_keys import SSH_PORT, host_token
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.route import Hop, Route
from nasclustergui.session.shared_settings import local_settings_dir

AUTHORITY_KEY = "authority/ca.key"
_KNOWN_HOSTS = "known_hosts"
_MAX_FILE_BYTES = 256 * 2**20


class _Collector:
    def __init__(self) -> None:
        self.credentials: dict[str, bytes] = {}
        self.key_names: dict[Path, str] = {}
        self.gaps: list[BackupGap] = []

    def read(self, path: str | Path) -> bytes:
        try:
            return read_file(path, _MAX_FILE_BYTES)
        except InvalidInput as error:
            self.gaps.append(BackupGap(str(error)))
            return b""

    def read_optional(self, path: Path) -> bytes:
        return self.read(path) if os.path.lexists(path) else b""

    def add(self, path: str | Path, name: str) -> str:
        """Add a file and return its name, or "" if there is none."""
        if path and (content := self.read(path)):
            self.credentials[name] = content
            return name
        return ""

    def add_ssh_key(self, path: Path) -> str:
        if path not in self.key_names:
            name = self.key_names[path] = f"ssh/key{len(self.key_names) + 1}"
            for suffix in ("", ".pub", "-cert.pub"):
                if os.path.exists(f"{path}{suffix}"):
                    self.add(f"{path}{suffix}", name + suffix)
        return self.key_names[path]


def read_workstation(profile: Profile, nodes: SshNodes) -> tuple[SavedWorkstation, list[BackupGap]]:
    collector = _Collector()
    if os.path.exists(paths.credential_replacement_file(profile)):  # No other workstation could finish it.
        collector.gaps.append(BackupGap(_("The replacement of the credentials is unfinished.")))
    authority = StoredAuthority.for_profile(profile)
    if authority.exists():
        collector.add(authority.certificate_file, "authority/ca.crt")
        collector.add(authority.key_file, AUTHORITY_KEY)
    routes = {name: nodes.route(name) for name in nodes}
    lines = (line for route in routes.values() for hop in route.hops for line in _known_hosts_lines(nodes, hop))
    collector.credentials[_KNOWN_HOSTS] = "".join(dict.fromkeys(lines)).encode()
    hops = (hop for route in routes.values() for hop in reversed(route.hops))
    keys = (collector.add_ssh_key(path) for hop in hops for path in hop.identity_files if os.path.exists(path))
    ssh = replace(
        profile.ssh,
        identity_files=tuple(dict.fromkeys(keys)),
        known_hosts=_KNOWN_HOSTS,
        config="" if profile.ssh.config == "" else None,
    )
    portable_nodes = tuple(_portable_node(node, routes[node.name], collector) for node in profile.nodes)
    settings = sorted(local_settings_dir(profile.name).glob("[!.]*"))
    saved = SavedWorkstation(
        profile=format_profile(replace(_map_certificates(profile, collector.add), ssh=ssh, nodes=portable_nodes)),
        credentials=collector.credentials,
        settings={path.name: collector.read(path) for path in settings},
        description=collector.read_optional(paths.description_file(profile.name)),
        audit_log=collector.read_optional(paths.audit_file()),
        key_sources=tuple(map(str, collector.key_names)),
    )
    return saved, collector.gaps


def _known_hosts_lines(nodes: SshNodes, hop: Hop) -> Iterator[str]:
    names = (host_token(hop.known_hosts_name, hop.port), host_token(hop.known_hosts_name, SSH_PORT))
    entries = nodes.host_keys(hop).entries()
    name = next((name for name in names if any(entry.matches(name) for entry in entries)), names[0])
    for entry in entries:
        if entry.matches(name):
            line = f"{entry.marker} {host_token(hop.host, hop.port)} {entry.key_type} {b64encode(entry.key).decode()}\n"
            yield line.lstrip()


def _portable_node(node: NodeProfile, route: Route, collector: _Collector) -> NodeProfile:
    """Put what ssh_config says about the node into its entry, since the next workstation lacks that file."""
    *jumps, target = route.hops
    own_keys = tuple(collector.key_names[path] for path in target.identity_files if path in collector.key_names)
    node = replace(node, identity_files=own_keys if node.identity_files else ())
    if any(hop.proxy_command for hop in route.hops):
        text = _("{node} is reached through a ProxyCommand. Keep a copy of your ssh_config.").format(node=node.name)
        collector.gaps.append(BackupGap(text))
        return node
    jump = ",".join(f"{hop.user}@{join_host_port(hop.host, hop.port)}" for hop in jumps)
    return replace(node, host=target.host, user=target.user, port=target.port, jump=jump)


def _map_certificates(profile: Profile, convert: Callable[[str, str], str]) -> Profile:
    """Replace each certificate's path with `convert(path, its name in a backup)`."""
    etcd = profile.etcd
    return replace(
        profile,
        etcd=replace(
            etcd,
            ca=convert(etcd.ca, "ca.crt"),
            cert=convert(etcd.cert, "client.crt"),
            key=convert(etcd.key, "client.key"),
        ),
        prometheus=replace(profile.prometheus, ca=convert(profile.prometheus.ca, "prometheus-ca.crt")),
        loki=replace(profile.loki, ca=convert(profile.loki.ca, "loki-ca.crt")),
    )


def _credentials_dir(profile: Profile) -> Path:
    return paths.certificates_dir() / paths.cluster_folder_name(profile.name)


def restored_profile(backup: ClusterBackup) -> Profile:
    """Return the profile with the paths that its files have on this workstation."""
    profile = backup.profile

    def locate(name: str) -> str:
        return (_credentials_dir(profile) / name).as_posix() if name else ""

    ssh = profile.ssh
    return replace(
        _map_certificates(profile, lambda path, _name: locate(path)),
        ssh=replace(ssh, identity_files=tuple(map(locate, ssh.identity_files)), known_hosts=locate(ssh.known_hosts)),
        nodes=tuple(replace(node, identity_files=tuple(map(locate, node.identity_files))) for node in profile.nodes),
    )


def restored_files(backup: ClusterBackup) -> dict[Path, bytes]:
    """Return the files for this workstation. The profile is last, so that it never refers to a missing one."""
    saved = backup.workstation
    profile = restored_profile(backup)
    files = {_credentials_dir(profile) / name: content for name, content in saved.credentials.items()}
    files |= {local_settings_dir(profile.name) / name: content for name, content in saved.settings.items()}
    if saved.description:
        files[paths.description_file(profile.name)] = saved.description
    if saved.audit_log:
        files[paths.cluster_records_dir(profile.name) / f"audit-{int(backup.created_at)}.jsonl"] = saved.audit_log
    profile_file = find_profile_file(profile.name) or new_profile_file(profile.name, paths.clusters_dir())
    return files | {profile_file: format_profile(profile).encode()}


def extracted_files(backup: ClusterBackup, folder: Path) -> dict[Path, bytes]:
    """Return the nodes' archives and the stores' snapshots, for a restore by hand."""
    files = {
        folder / "nodes" / name / f"{key}.tar.gz": b64decode(service.archive)
        for name, node in backup.nodes.items()
        for key, service in node.services.items()
    }
    for name, node in backup.nodes.items():
        facts = {key: dict(service.facts) for key, service in node.services.items()}
        files[folder / "nodes" / name / "facts.json"] = json.dumps(facts, indent=2).encode()
    for key, values in backup.data.items():
        for name, value in values.items():
            files[folder / key / name] = b64decode(value) if name.endswith(".gz") else value.encode()
    return files
