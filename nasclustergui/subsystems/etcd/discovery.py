"""Discover etcd's members from a running process, and report etcd processes that the profile does not cover.

Each such report is a `CoverageGap`: something that runs on the nodes but that the application cannot check.
"""

import json
from base64 import b64decode
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple
from urllib.parse import SplitResult, urlsplit

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput, NodeError, UnexpectedOutput
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.core.profile_validation import is_host
from nasclustergui.core.resources import Script
from nasclustergui.machines.daemons.catalog import ETCD
from nasclustergui.machines.daemons.coverage import (
    CoverageGap,
    DaemonInventory,
    missing_node_gap,
    unchecked_service_gap,
    with_container_note,
)
from nasclustergui.machines.daemons.detection import (
    DetectedPeer,
    ProfileProposal,
    ServiceDetection,
    is_loopback_or_wildcard,
)
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystems.etcd.model import EtcdState, Member

SERVICES = (ETCD,)
DEFAULT_CLIENT_URL = "http://localhost:2379"
MAX_CONFIG_BYTES = 1 << 20  # size limit for a configuration file, in bytes

_READ_PROCESS_SCRIPT = Script(
    r"""
[ -r "/proc/$1/environ" ] || exit 1
echo "@arguments $(base64 < "/proc/$1/cmdline" | tr -d '\n')"
echo "@environment $(tr '\0' '\n' < "/proc/$1/environ" | grep '^ETCD_' | base64 | tr -d '\n')"
echo @end
""",
    name="etcd/process",
)
# Configuration file section → prefix of the corresponding command-line flags.
_TLS_SECTIONS = {"client-transport-security": "", "peer-transport-security": "peer-"}


class _ListedMember(NamedTuple):
    name: str
    peer_urls: Sequence[str]
    client_urls: Sequence[str] = ()


def find_gaps(state: EtcdState | None, inventory: DaemonInventory) -> Iterator[CoverageGap]:
    """Report etcd processes outside the profile's etcd cluster, and members that are not nodes of the profile."""
    if not inventory.profile.etcd.endpoints:
        for node, daemons in inventory.nodes_running(ETCD):
            reason = with_container_note(_("The profile has no etcd endpoint, so the quorum is unknown."), daemons)
            yield unchecked_service_gap(ETCD, node, reason, _("Add etcd to the profile."), profile_can_fix=True)
        return
    if state is None or state.members_require_root:  # reported by the subsystem's health checks
        return
    member_nodes = [member.node or inventory.find_node_by_address(_hosts(_urls(member))) for member in state.members]
    for node, daemons in inventory.nodes_running(ETCD):
        members = [member for member, owner in zip(state.members, member_nodes, strict=True) if owner == node]
        running = [member for member in members if _may_be_running(member, inventory.scans[node])]
        if len(daemons) > len(running):
            reason = _("An etcd process on this node is not a member of the profile's etcd cluster.")
            advice = _("Check that cluster's quorum with etcdctl before a reboot, or stop the process if it is unused.")
            yield unchecked_service_gap(ETCD, node, with_container_note(reason, daemons), advice)
    # An offline node of the profile may not be matched to its member, which would wrongly be reported as missing.
    if inventory.could_be_offline_nodes(member_nodes):
        return
    for member, node in zip(state.members, member_nodes, strict=True):
        if not node and member.name:
            yield missing_node_gap(
                ETCD, member.name, _("Only the information that etcd reports about such nodes is available.")
            )


def _urls(member: Member) -> tuple[str, ...]:
    return (*member.client_urls, *member.peer_urls)


def _may_be_running(member: Member, scan: NodeDaemons) -> bool:
    """Return whether the member may be a process on the scanned node: it is online, or its port is open there."""
    ports = {parsed.port for parsed in map(_parse_url, _urls(member)) if parsed is not None}
    return member.healthy or not ports or not ports.isdisjoint(scan.listening_ports)


def detect(node: Node, scan: NodeDaemons, job: Job) -> ServiceDetection:
    """Read the effective options of the running etcd, and its member list if the node has etcdctl."""
    pid = min(scan.daemons_of(ETCD.id), key=lambda daemon: daemon.in_container).pid
    arguments, environment = read_process(node, pid, job)
    options = resolve_options(node, pid, arguments, environment, job=job)
    advertised = _split(options.get("advertise-client-urls", "")) or [DEFAULT_CLIENT_URL]
    members = _list_members(node, pid, options, endpoint=advertised[0], job=job)
    confirmed = bool(members)
    if not members:
        entries = (entry.partition("=") for entry in _split(options.get("initial-cluster", "")))
        members = [_ListedMember(name, peer_urls=[url]) for name, _equals, url in entries]
    own_peer_urls = _split(options.get("initial-advertise-peer-urls", ""))
    peer_urls = [*own_peer_urls, *(url for member in members for url in member.peer_urls)]
    endpoints = [
        _reachable_url(advertised, options, node.host),
        *(_reachable_url(member.client_urls) for member in members),
    ]
    # etcd requires a client certificate as soon as a trusted CA is configured.
    needs_certificate = _is_true(options.get("client-cert-auth", "")) or bool(options.get("trusted-ca-file"))
    settings = {
        "name": options.get("name", "default"),
        "endpoints": ",".join(dict.fromkeys(filter(None, endpoints))),
        "peer_urls": ",".join(dict.fromkeys(url for url in peer_urls if _hosts([url]))),
        "ca_file": options.get("trusted-ca-file", ""),
        "client_certificate": "required" if needs_certificate else "not-required",
    }
    neighbours = (
        DetectedPeer(_hosts((*member.client_urls, *member.peer_urls)), confirmed, member.name) for member in members
    )
    return ServiceDetection(peers=tuple(neighbour for neighbour in neighbours if neighbour.hosts), settings=settings)


def read_process(node: Node, pid: int, job: Job) -> tuple[list[str], list[str]]:
    """Return the command line of a running etcd, and its ETCD_ variables as "NAME=value"."""
    result = node.run(replace(shell(_READ_PROCESS_SCRIPT, str(pid)), include_in_recording=False, read_only=True), job)
    tags = parse_tagged_lines(result)
    try:
        arguments = b64decode(tags["arguments"][0]).decode("utf-8", "replace").removesuffix("\0").split("\0")
        environment = b64decode(tags["environment"][0]).decode("utf-8", "replace").splitlines()
    except (KeyError, ValueError) as error:
        # the output may contain a token
        raise unexpected_output_error(node.name, replace(result, stdout="")) from error
    return arguments, environment


def resolve_options(
    node: Node, pid: int, arguments: Sequence[str], environment: Iterable[str], job: Job
) -> dict[str, str]:
    """Return the options by flag name. If a configuration file is given, etcd ignores flags and environment."""
    from nasclustergui.subsystems.etcd.node_roles.settings import effective_settings

    variables = effective_settings(arguments, environment)
    options = {name.removeprefix("ETCD_").lower().replace("_", "-"): value for name, value in variables.items()}
    file = options.get("config-file")
    if not file:
        return options
    argv = ("head", "-c", str(MAX_CONFIG_BYTES + 1), process_file_path(pid, file))
    text = run_checked(node, Command(argv, include_in_recording=False, read_only=True), job).stdout
    return parse_config_file(file, text) | {"config-file": file}


def parse_config_file(path: str, text: str) -> dict[str, str]:
    """Return the options in etcd's YAML file by flag name. Raises UnexpectedOutput."""
    from nasclustergui.core.yaml_lines import YamlDocument

    message = _("The etcd configuration file {path} cannot be parsed.").format(path=path)
    if len(text.encode("utf-8", "surrogateescape")) > MAX_CONFIG_BYTES:
        raise UnexpectedOutput(message, hint=_("The file is larger than 1 MiB."))
    try:
        document = YamlDocument(text).data
    except InvalidInput as error:
        raise UnexpectedOutput(message, hint=str(error)) from error
    if not isinstance(document, dict):
        raise UnexpectedOutput(message)
    options = _scalars(document)
    for section, prefix in _TLS_SECTIONS.items():
        if isinstance(document.get(section), dict):
            options |= {prefix + name: value for name, value in _scalars(document[section]).items()}
    return options


def _scalars(mapping: Mapping[str, Any]) -> dict[str, str]:
    return {name: str(value) for name, value in mapping.items() if isinstance(value, str | bool | int)}


def process_file_path(pid: int, path: str) -> str:
    """Translate a path of the process, which may run in a container, to a path on the node."""
    return f"/proc/{pid}/root{path}" if path.startswith("/") else f"/proc/{pid}/cwd/{path}"


def _list_members(node: Node, pid: int, options: Mapping[str, str], endpoint: str, job: Job) -> list[_ListedMember]:
    """Return the members, or an empty list if etcd cannot be queried from the node."""
    argv = ["env", "ETCDCTL_API=3", "NO_PROXY=*", "etcdctl"]
    argv += [f"--endpoints={endpoint}", "--command-timeout=3s", "--write-out=json"]
    if endpoint.startswith("https://"):
        files = {"cacert": "trusted-ca-file", "cert": "cert-file", "key": "key-file"}
        argv += [
            f"--{flag}={process_file_path(pid, options[name])}" for flag, name in files.items() if options.get(name)
        ]
    try:
        result = node.run(
            Command((*argv, "member", "list"), timeout=10.0, include_in_recording=False, read_only=True), job
        )
        members = json.loads(result.stdout)["members"]
        return [
            _ListedMember(
                name=str(member.get("name", "")),
                peer_urls=[*map(str, member["peerURLs"])],
                client_urls=[*map(str, member.get("clientURLs", ()))],
            )
            for member in members
        ]
    except NodeError, KeyError, TypeError, ValueError, AttributeError:
        return []


def _reachable_url(advertised: Iterable[str], options: Mapping[str, str] | None = None, own_host: str = "") -> str:
    """Return a client URL that other machines can use, or "". Advertised URLs are preferred to listen URLs."""
    for url in advertised:
        if _hosts([url]):
            return url.rstrip("/")
    for url in _split((options or {}).get("listen-client-urls", "")):
        parsed = _parse_url(url)
        if parsed is not None and parsed.hostname in ("0.0.0.0", "::"):
            host = f"[{own_host}]" if ":" in own_host else own_host
            return f"{parsed.scheme}://{host}:{parsed.port}"
        if _hosts([url]):
            return url.rstrip("/")
    return ""


def extend_profile(inventory: DaemonInventory, detections: Mapping[str, ServiceDetection]) -> ProfileProposal:
    """Add the endpoints of one etcd cluster: the one that is already in the profile, or else the largest."""
    profile = inventory.profile
    known = profile.etcd.endpoints
    clusters = _group_into_clusters(detections)
    if known:
        clusters = [cluster for cluster in clusters if not set(known).isdisjoint(_setting_values(cluster, "endpoints"))]
    if not clusters:
        return ProfileProposal(profile)
    cluster = max(clusters, key=lambda candidate: len(_setting_values(candidate, "endpoints")))
    new = [url for url in _setting_values(cluster, "endpoints") if url not in known]
    extended = replace(profile, etcd=replace(profile.etcd, endpoints=(*known, *new)))
    notes = list(_connection_notes(extended, cluster))
    if others := [node for node in detections if node not in cluster]:
        notes.append(
            _("Another etcd cluster runs on {nodes}; a profile can check only one.").format(
                nodes=summarize_names(others)
            )
        )
    additions = (_("etcd endpoints: {endpoints}").format(endpoints=", ".join(new)),) if new else ()
    return ProfileProposal(extended, additions, tuple(notes))


def _group_into_clusters(detections: Mapping[str, ServiceDetection]) -> list[dict[str, ServiceDetection]]:
    """Group the nodes into clusters by the peer URLs that their etcd processes have in common."""
    clusters: list[dict[str, ServiceDetection]] = []
    for node, detection in detections.items():
        peer_urls = set(_split(detection.settings.get("peer_urls", "")))
        related = [cluster for cluster in clusters if not peer_urls.isdisjoint(_setting_values(cluster, "peer_urls"))]
        if not related:
            clusters.append({node: detection})
            continue
        for other in related[1:]:
            related[0].update(other)
            clusters.remove(other)
        related[0][node] = detection
    return clusters


def _connection_notes(profile: Profile, cluster: Mapping[str, ServiceDetection]) -> Iterator[str]:
    """List the TLS files that this workstation needs. They are never copied: a node's private key stays on
    the node.
    """
    etcd = profile.etcd
    node, detection = next(iter(cluster.items()))
    if not etcd.endpoints:
        yield _("etcd on {node} accepts only local clients, so it cannot be checked from this workstation.").format(
            node=node
        )
    if not any(url.startswith("https://") for url in etcd.endpoints):
        return
    ca_file = detection.settings.get("ca_file")
    if not etcd.ca and ca_file:
        note = _(
            "etcd uses TLS. Its CA certificate is {file} on {node}. “Finish connection…” on the Overview fetches it."
        )
        yield note.format(file=ca_file, node=node)
    elif not etcd.ca:
        yield _("etcd uses TLS. Specify the certificate of the CA that signed its server certificate.")
    if not etcd.cert and "required" in _setting_values(cluster, "client_certificate"):
        yield _("etcd requires a client certificate. Specify one signed by its CA, and the matching key.")


def _setting_values(cluster: Mapping[str, ServiceDetection], setting: str) -> list[str]:
    lists = (_split(detection.settings.get(setting, "")) for detection in cluster.values())
    return sorted({value for values in lists for value in values})


def _split(text: str) -> list[str]:
    return [part.strip() for part in text.split(",") if part.strip()]


def _is_true(text: str) -> bool:
    return text.lower() in ("1", "t", "true", "yes", "on")


def _parse_url(url: str) -> SplitResult | None:
    try:
        parsed = urlsplit(url)
        return parsed if parsed.scheme in ("http", "https") and parsed.port and not parsed.username else None
    except ValueError:
        return None


def _hosts(urls: Iterable[str]) -> tuple[str, ...]:
    """Return the hosts of the URLs, except for loopback and wildcard addresses."""
    hosts = (parsed.hostname or "" for parsed in map(_parse_url, urls) if parsed is not None)
    return tuple(dict.fromkeys(host for host in hosts if is_host(host) and not is_loopback_or_wildcard(host)))
