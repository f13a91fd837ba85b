"""Checks whether a running etcd member would rejoin its cluster with the settings and files now on its disk."""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import PurePosixPath
from urllib.parse import urlsplit

from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import CommandFailed, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.ip_addresses import is_ip_address, is_loopback
from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.certificates import find_certificate_problem
from nasclustergui.machines.daemons.catalog import ETCD
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.machines.daemons.read import read_daemons
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.machines.unit_files import ServiceStartConfig, read_service_start_config
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.etcd.discovery import process_file_path, read_process, resolve_options
from nasclustergui.subsystems.etcd.model import Member

Options = Mapping[str, str]  # by flag name

_TLS_FILES = ("cert-file", "key-file", "trusted-ca-file", "peer-cert-file", "peer-key-file", "peer-trusted-ca-file")
_DEFAULT_LISTEN_URLS = {"listen-peer-urls": "http://localhost:2380", "listen-client-urls": "http://localhost:2379"}
_ANY_ADDRESS = ("0.0.0.0", "::")
_LOOPBACK = ("localhost", "127.0.0.1", "::1")


def check_next_start(node: Node, member: Member, versions: Collection[str], job: Job) -> Iterator[FailureEffect]:
    """Check a member that is about to be rebooted. `versions` are those of the cluster's members. Raises NasError."""
    scan = read_daemons(node, job)
    for daemon in _processes_of(member, node, scan, job):
        yield from _check_daemon(node, daemon, scan.addresses, versions, job=job)


def check_daemon_stop(
    _manager: object, cluster: Cluster, node: str, stop: DaemonStop, job: Job
) -> Iterator[FailureEffect]:
    """Ask only the node. While certificates are being replaced, etcd may not accept this workstation."""
    if stop.unit == "etcd" and stop.restarts:
        scan = read_daemons(cluster.nodes[node], job)
        for daemon in scan.daemons_of(ETCD.id):
            if daemon.unit == "etcd.service":
                yield from _check_daemon(cluster.nodes[node], daemon, scan.addresses, versions=(), job=job)


def check_peer_certificate(node: Node, member: Member, job: Job) -> Iterator[FailureEffect]:
    """Check that a member that stays up could complete a TLS handshake with a returning one. Raises NasError."""
    for daemon in _processes_of(member, node, read_daemons(node, job), job):
        arguments, environment = read_process(node, daemon.pid, job)
        try:
            options = resolve_options(node, daemon.pid, arguments, environment, job=job)
        except CommandFailed, UnexpectedOutput:  # a broken configuration file is reported when that node is rebooted
            continue
        if fault := _certificate_fault(node, daemon, options, option_prefix="peer-", job=job, verify=False):
            title = _("etcd on {node} would reject a returning member").format(node=node.name)
            yield FailureEffect(Harm.OUTAGE, title, fault, _("Renew or restore the certificate."))


def _processes_of(member: Member, node: Node, scan: NodeDaemons, job: Job) -> Sequence[Daemon]:
    """Return the member's processes, excluding proxies and other clusters where the peer port identifies them."""
    daemons = scan.daemons_of(ETCD.id)
    if len(daemons) < 2:
        return daemons
    ports = tuple(f":{url.rstrip('/').rpartition(':')[2]}" for url in member.peer_urls)
    return [
        daemon
        for daemon in daemons
        if any(address.endswith(ports) for address in _listening_addresses(node, daemon, job))
    ] or daemons


def _check_daemon(
    node: Node, daemon: Daemon, addresses: Collection[str], versions: Collection[str], job: Job
) -> Iterator[FailureEffect]:
    title = _("etcd on {node} would not rejoin its cluster").format(node=node.name)
    advice = _("Fix this before the reboot.")
    arguments, environment = read_process(node, daemon.pid, job)
    is_systemd_service = bool(daemon.unit) and not daemon.in_container
    start = (
        read_service_start_config(node, daemon.unit, job)
        if is_systemd_service
        else ServiceStartConfig(settings={}, environment={})
    )
    for file in start.missing_files:
        yield FailureEffect(Harm.OUTAGE, title, _missing_file_text(file, node.name), advice)
    next_environment = [f"{name}={value}" for name, value in start.environment.items()]
    starts_etcd_directly = bool(start.argv) and PurePosixPath(start.argv[0]).name == "etcd"
    try:
        if starts_etcd_directly:
            options = resolve_options(node, daemon.pid, arguments=start.argv, environment=next_environment, job=job)
        else:  # assume that a wrapper or container passes the same flags again
            options = resolve_options(
                node, daemon.pid, arguments, environment=[*environment, *next_environment], job=job
            )
    except (CommandFailed, UnexpectedOutput) as error:
        yield FailureEffect(Harm.OUTAGE, title, _("Its configuration file cannot be read."), error.hint or advice)
        return

    if options.get("force-new-cluster", "").lower() in ("1", "t", "true"):
        yield FailureEffect(
            Harm.OUTAGE,
            _("etcd on {node} would start a new cluster").format(node=node.name),
            _("Its flags, environment or configuration file set force-new-cluster (ETCD_FORCE_NEW_CLUSTER)."),
            _("Remove that option."),
        )
    faults: list[str] = []
    if is_systemd_service:
        faults += listener_faults(options, _listening_addresses(node, daemon, job), addresses)
        program = start.argv[0] if starts_etcd_directly else ""
        faults += _file_faults(node, daemon, start, options, program=program, versions=versions, job=job)
    if not faults:
        faults += filter(
            None, (_certificate_fault(node, daemon, options, option_prefix, job=job) for option_prefix in ("peer-", ""))
        )
    for fault in dict.fromkeys(faults):
        yield FailureEffect(Harm.OUTAGE, title, fault, advice)


def _certificate_fault(
    node: Node, daemon: Daemon, options: Options, option_prefix: str, job: Job, *, verify: bool = True
) -> str:
    """Check the peer certificate (options prefixed "peer-") or the client-facing one (no prefix).

    Only peer certificates are verified against the CA, since clients may use a different CA than the server.
    """

    def path(option: str) -> str:
        file = options.get(option_prefix + option, "")
        is_host_path = not file or (file.startswith("/") and not daemon.in_container)
        return file if is_host_path else process_file_path(daemon.pid, file)

    if not path("cert-file"):
        return ""
    ca_file = path("trusted-ca-file") if option_prefix and verify else ""
    return find_certificate_problem(node, job, certificate=path("cert-file"), key=path("key-file"), authority=ca_file)


def _listening_addresses(node: Node, daemon: Daemon, job: Job) -> list[str]:
    """Return the "host:port" addresses that the process listens on; empty if the node lacks `ss`."""
    result = node.run(replace(shell("ss -Hltnp"), include_in_recording=False, read_only=True), job)
    return [line.split()[3] for line in result.stdout.splitlines() if f"pid={daemon.pid}," in line]


def listener_faults(options: Options, listening: Sequence[str], addresses: Collection[str]) -> Iterator[str]:
    """Compare the listen URLs of the next start with the running process's sockets and the node's addresses."""
    urls = [
        url.strip()
        for name, default in _DEFAULT_LISTEN_URLS.items()
        for url in (options.get(name) or default).split(",")
    ]
    for name in ("listen-metrics-urls", "listen-client-http-urls"):
        urls += filter(None, options.get(name, "").split(","))
    bound = [
        (host.strip("[]"), int(port))
        for host, _colon, port in (listen_address.rpartition(":") for listen_address in listening)
    ]
    planned = []
    for url in urls:
        try:
            parts = urlsplit(url)
            host = parts.hostname or ""
            port = parts.port
        except ValueError:
            host = ""
            port = None
        if url.startswith("unix") or "%" in url:
            continue
        is_foreign = _is_specific_ip_address(host) and host not in (*addresses, *(host for host, _port in bound))
        if port is None or is_foreign:
            yield _("etcd is configured to listen on {url}, which is not possible on this node.").format(url=url)
        planned.append((host, port))
    if any("%" in url for url in urls):  # an unresolved systemd specifier
        return
    for host, port in bound:
        hosts = [planned_host for planned_host, planned_port in planned if planned_port == port]
        if host not in _LOOPBACK and all(planned_host in _LOOPBACK for planned_host in hosts):
            yield _("etcd would no longer accept connections from other machines on port {port}.").format(port=port)


def _is_specific_ip_address(host: str) -> bool:
    return is_ip_address(host) and not is_loopback(host) and host not in _ANY_ADDRESS


def _file_faults(
    node: Node,
    daemon: Daemon,
    start: ServiceStartConfig,
    options: Options,
    *,
    program: str,
    versions: Collection[str],
    job: Job,
) -> Iterator[str]:
    data_dir = options.get("data-dir") or f"{options.get('name', 'default')}.etcd"
    wal_dir = options.get("wal-dir") or f"{data_dir}/member/wal"
    sets_owner = "StateDirectory" in start.settings or "chown" in " ".join(start.settings.get("ExecStartPre", ()))
    if sets_owner:
        user = "-"  # The script then does not test access to the files.
    elif program:
        user = start.setting("User") or "root"
    else:
        user = start.setting("User")  # If empty, the script tests the user of the running process.
    files = dict.fromkeys(options[name] for name in (*_TLS_FILES, "config-file") if options.get(name))
    script = resource_text("reboot", "etcd_files.sh").with_prelude(resource_text("reboot", "erased.sh"))
    command = shell(script, str(daemon.pid), user, program, data_dir, wal_dir, *files)
    result = node.run(replace(command, include_in_recording=False, read_only=True), job)
    tags = require_tagged_lines(node.name, result)
    texts = {
        "other_data": _(
            "etcd would look for its data in {path}, which does not contain the files that it currently uses."
        ),
        "volatile": _("{path} is a file system in memory: the member's data would be lost on reboot."),
        "erased": _("{path} is deleted at boot by systemd-tmpfiles, so its data would be lost."),
        "unmounted": _("Its data is on {path}, which is not mounted at boot."),
        "denied": _("Its service user has no access to {path}."),
    }
    yield from (text.format(path=tags[tag][0]) for tag, text in texts.items() if tag in tags)
    yield from (_missing_file_text(file, node.name) for file in tags.get("missing", ()))
    if "version" in tags and (fault := version_fault(program, tags["version"][0], versions)):
        yield fault


def version_fault(program: str, installed: str, running: Collection[str]) -> str:
    """Check the installed version: it must be the cluster's minor version (that of the oldest member) or the
    next one.
    """
    if not (next_minor := _minor_version(installed)):
        return _("{program} cannot be run.").format(program=program)
    oldest = min(filter(None, map(_minor_version, running)), default=None)
    if oldest is None or next_minor in (oldest, (oldest[0], oldest[1] + 1)):
        return ""
    text = _("Version {installed} is installed, which cannot join a cluster of version {cluster}.")
    return text.format(installed=installed, cluster=f"{oldest[0]}.{oldest[1]}")


def _minor_version(version: str) -> tuple[int, int] | None:
    match = re.match(r"(\d+)\.(\d+)", version)
    return (int(match[1]), int(match[2])) if match else None


def _missing_file_text(file: str, node: str) -> str:
    return _("{file} on {node} is missing or empty.").format(file=file, node=node)
