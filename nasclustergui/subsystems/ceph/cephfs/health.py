"""The problems of file systems that Ceph's health checks leave out, report late or rate as warnings."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.ip_addresses import host_of
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_size
from nasclustergui.subsystems.ceph.cephfs.data_access import keys_without_data_access, tagging_advice, untagged_pools
from nasclustergui.subsystems.ceph.cephfs.model import ROOT, CephFsDirectory, FileSystemContents
from nasclustergui.subsystems.ceph.check_advice import advice_for
from nasclustergui.subsystems.ceph.failover_volumes import is_fence
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState

# During these, a takeover can take hours or run out of memory, and Ceph 20 refuses `mds fail` and `fs fail`.
SLOW_TAKEOVER_CHECKS = ("MDS_TRIM", "MDS_CACHE_OVERSIZED")


def problem_key(file_system: str, topic: str) -> str:
    return f"ceph/cephfs/{file_system}/{topic}"


def problems(state: CephState) -> Iterator[Problem]:
    for file_system in state.file_systems:
        if not file_system.is_available:
            yield _unavailable_problem(state, file_system)
        elif is_read_only(state, file_system):
            yield _read_only_problem(file_system.name)
        elif not file_system.is_joinable:
            yield _no_failover_problem(file_system.name)
        else:
            yield from _single_node_problems(state, file_system.name)
        yield from _data_access_problems(state, file_system)
        if contents := state.cephfs.contents_of(file_system.name):
            yield from _quota_problems(contents)
            yield from _missing_directory_problems(state, contents)
            if file_system.is_available and file_system.name not in state.unresponsive_file_systems:
                yield from _listing_problems(contents)
    if state.file_systems:
        yield from _evicted_client_problems(state)


def server_warnings(state: CephState, file_system: str) -> list[str]:
    """Return the codes of the health checks that the file system's metadata servers have raised."""
    prefixes = tuple(f"{server.full_name}(" for server in state.metadata_servers_of(file_system))
    return [check.code for check in state.checks if any(detail.startswith(prefixes) for detail in check.details)]


def is_read_only(state: CephState, file_system: CephFileSystem) -> bool:
    return "MDS_READ_ONLY" in server_warnings(state, file_system.name)


def is_damage_reported(state: CephState) -> bool:
    """Return whether the problems here say all that MDS_DAMAGE does, which also covers damage in a running rank."""
    reported = {
        f"fs {file_system.name} mds.{rank} is damaged"
        for file_system in state.file_systems
        if not file_system.is_available
        for rank in file_system.damaged_ranks
    }
    details = {detail for check in state.checks if check.code == "MDS_DAMAGE" for detail in check.details}
    return bool(reported) and details <= reported


def _details_action(tab: str, key: str) -> Action:
    return Action(f"ceph.{tab}", subject=key, label=_("Show details"))


def _unavailable_problem(state: CephState, file_system: CephFileSystem) -> Problem:
    name = file_system.name
    servers = [server for server in state.metadata_servers_of(name) if not server.is_standby]
    recovering = [server for server in servers if server.status not in ("active", "laggy")]
    advice = advice_for("MDS_DAMAGE" if file_system.damaged_ranks else "MDS_ALL_DOWN")
    text = advice.explanation
    remedy = advice.remedy
    if file_system.damaged_ranks:
        command = f"ceph mds repaired {name}:{file_system.damaged_ranks[0]}"
        remedy += " " + _("Once the cause is fixed, “{command}” lets a standby take over.").format(command=command)
    elif not file_system.max_mds:
        text = _("It was taken down on purpose. Its clients hang.")
        remedy = _("Run “{command}” to bring it back.").format(command=f"ceph fs set {name} down false")
    elif not file_system.is_joinable:
        text = _("It is marked as failed, so no metadata server takes it over. Its clients hang.")
        remedy = _("Run “{command}” to bring it back.").format(command=f"ceph fs set {name} joinable true")
    elif recovering:
        names = summarize_names(f"{server.full_name} ({server.status})" for server in recovering)
        text = _("Its clients wait while a metadata server takes over: {servers}.").format(servers=names)
        remedy = _("If this takes more than a few minutes, check the metadata pool and the server's log.")
    return Problem(
        key=problem_key(name, "outage/unavailable"),
        severity=Severity.CRITICAL,
        title=_("CephFS {name} is unavailable").format(name=name),
        text=text,
        advice=(remedy,),
        action=_details_action("cephfs", name),
        subject=name,
        urgency=Urgency.SERVICE_OUTAGE,
    )


def _read_only_problem(name: str) -> Problem:
    return Problem(
        key=problem_key(name, "outage/read-only"),
        severity=Severity.CRITICAL,
        title=_("CephFS {name} is read-only").format(name=name),
        text=_("A metadata server has stopped writing, usually after an error in the metadata pool."),
        advice=(_("Find the cause in its log, then restart it."),),
        action=_details_action("cephfs", name),
        subject=name,
        urgency=Urgency.SERVICE_OUTAGE,
    )


def joinable_advice(name: str) -> str:
    return _("Unless an upgrade is in progress, run “{command}”.").format(command=f"ceph fs set {name} joinable true")


def _no_failover_problem(name: str) -> Problem:
    return Problem(
        key=problem_key(name, "not-joinable"),
        severity=Severity.WARN,
        title=_("No standby can take over CephFS {name}").format(name=name),
        text=_("It is marked as not joinable. If an active metadata server stops, its clients hang."),
        advice=(joinable_advice(name),),
        action=_details_action("cephfs", name),
        subject=name,
    )


def _single_node_problems(state: CephState, name: str) -> Iterator[Problem]:
    """Ceph warns if there is no standby, but not if it would fail together with the active server."""
    servers = [*state.metadata_servers_of(name), *state.metadata_servers_of("")]
    nodes = {server.node for server in servers}
    if len(servers) > 1 and len(nodes) == 1 and all(nodes) and any(osd.node not in nodes for osd in state.osds):
        yield Problem(
            key=problem_key(name, "single-node"),
            severity=Severity.WARN,
            title=_("All metadata servers of CephFS {name} run on {node}").format(name=name, node=servers[0].node),
            text=_("If that node fails or reboots, clients hang until it is back."),
            advice=(_("Add a metadata server on another node."),),
            action=_details_action("cephfs", name),
            subject=name,
        )


def _data_access_problems(state: CephState, file_system: CephFileSystem) -> Iterator[Problem]:
    name = file_system.name
    entities = [key.entity for key in keys_without_data_access(state, file_system)]
    if not entities:
        return
    is_in_use = any(session.entity in entities and session.file_system == name for session in state.cephfs.sessions)
    advice = [tagging_advice(pool, name) for pool in untagged_pools(state, file_system)]
    capability_advice = _("Change their OSD capability to “{tag}” with “ceph auth caps”.")
    title = _("Keys cannot read or write files in CephFS {name}: {keys}")
    yield Problem(
        key=problem_key(name, "data-access"),
        severity=Severity.CRITICAL if is_in_use else Severity.WARN,
        title=title.format(name=name, keys=printable(summarize_names(entities))),
        text=_("They can mount it, but a data pool refuses them with “Operation not permitted”."),
        advice=tuple(advice) or (capability_advice.format(tag=f"tag cephfs data={name}"),),
        action=_details_action("cephfs", name),
        subject=name,
    )


def _missing_directory_problems(state: CephState, contents: FileSystemContents) -> Iterator[Problem]:
    """A key often outlasts its directory, or is created first, so this raises no alarm."""
    name = contents.name
    own_names = (name, "") if len(state.file_systems) == 1 else (name,)
    missing = {}
    for key in state.cephfs.keys:
        paths = [access.path for access in key.access if access.file_system in own_names]
        if paths and all(map(contents.lacks_directory, paths)):
            missing[key.entity] = f"{name}:{paths[0]}"
    if missing:
        title = _("Keys are limited to directories that do not exist in CephFS {name}: {keys}")
        advice = _("Create {locations}, or delete the keys.")
        yield Problem(
            key=problem_key(name, "missing-directories"),
            severity=Severity.INFO,
            title=title.format(name=name, keys=printable(summarize_names(missing))),
            text=_("Mounting with them fails with “No such file or directory”."),
            advice=(advice.format(locations=printable(summarize_names(dict.fromkeys(missing.values())))),),
            action=_details_action("cephfs", name),
            subject=name,
        )


def quota_text(directory: CephFsDirectory) -> str:
    """Return the usage of each limit, as in "9 GiB of 10 GiB"."""
    parts = []
    if directory.max_bytes:
        text = _("{used} of {total}")
        parts.append(text.format(used=format_size(directory.used_bytes), total=format_size(directory.max_bytes)))
    if directory.max_files:
        text = _("{used} of {total} files")
        parts.append(text.format(used=format_count(directory.used_files), total=format_count(directory.max_files)))
    return ", ".join(parts)


def _quota_problems(contents: FileSystemContents) -> Iterator[Problem]:
    for directory in contents.directories:
        if not directory.is_nearly_full:
            continue
        stops_all_clients = directory.is_full and directory.path == ROOT
        if directory.is_full:
            title = _("CephFS {location} has reached its quota")
            severity = Severity.CRITICAL if stops_all_clients else Severity.WARN
        else:
            title = _("CephFS {location} has nearly reached its quota")
            severity = Severity.WARN
        text = _("Used: {usage}. Writes beyond the quota fail with “Disk quota exceeded”.")
        yield Problem(
            key=problem_key(contents.name, "outage/quota" if stops_all_clients else f"quota{directory.path}"),
            severity=severity,
            title=title.format(location=printable(directory.location)),
            text=text.format(usage=quota_text(directory)),
            advice=(_("Raise the quota or delete data."),),
            action=_details_action("cephfs-directories", directory.location),
            subject=contents.name,
        )


def _evicted_client_problems(state: CephState) -> Iterator[Problem]:
    """Leave out Ceph's own hosts, since each restart of a manager puts its clients on the blocklist."""
    own_hosts = {monitor.address for monitor in state.monitors}
    own_hosts.update(listener.host for daemon in state.daemons for listener in daemon.listeners)
    hostnames = {host_of(session.address): session.hostname for session in state.cephfs.sessions}
    evicted = (entry for entry in state.blocklisted_clients if not is_fence(state, entry))
    hosts = (host_of(entry.address) for entry in evicted if ":0/" in entry.address)
    if names := sorted({hostnames.get(host) or host for host in hosts if host not in own_hosts}):
        yield Problem(
            key="ceph/evicted-clients",
            severity=Severity.INFO,
            title=_("Ceph has evicted clients on {hosts}").format(hosts=printable(summarize_names(names))),
            text=_("Their mounts fail with “transport endpoint shutdown”. This also happens after a network outage."),
            advice=(_("Unmount the file system there, and mount it again."),),
            action=_details_action("cephfs-clients", ""),
            subject="CephFS",
        )


def _listing_problems(contents: FileSystemContents) -> Iterator[Problem]:
    if contents.directories_error:
        yield Problem(
            key=problem_key(contents.name, "listing"),
            severity=Severity.INFO if contents.is_unsupported else Severity.WARN,
            title=_("The quotas of CephFS {name} cannot be read").format(name=contents.name),
            text=contents.directories_error,
            advice=(_("Check the metadata servers, and that the admin node can mount the file system."),),
            action=_details_action("cephfs", contents.name),
            subject=contents.name,
        )
