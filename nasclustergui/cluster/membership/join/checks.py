"""Preflight checks of the machine itself and of data left over from earlier clusters. No I/O.

A machine that belongs to another GlusterFS pool or etcd cluster must leave it before it can join this one.

The heartbeat is a systemd service on each node that keeps the node's registration alive. A manager is a node
that is also an etcd member.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from itertools import chain

from nasclustergui.cluster.membership.join import consul as consul_heartbeat
from nasclustergui.cluster.membership.join.model import JoinCheck, JoinFacts, JoinFinding
from nasclustergui.cluster.membership.join.network_checks import check_names, check_ports
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import N_, _, ngettext
from nasclustergui.core.profile import NodeRole
from nasclustergui.core.units import format_decimal, format_size
from nasclustergui.machines.heartbeat.commands import requires_user
from nasclustergui.machines.joining.model import MachineInspection
from nasclustergui.subsystems.gluster.model import PeerState
from nasclustergui.subsystems.gluster.peers.model import NodeConfig

# seconds; etcd warns about a skew of one second or more
CLOCK_SKEW_WARNING_SECONDS = 1.0
CLOCK_SKEW_CRITICAL_SECONDS = 30.0

_PEER_STATE_TEXTS = {
    PeerState.REJECTED: N_("Already in the pool, but rejected by its peers"),
    PeerState.JOINING: N_("Already added to the pool, but the handshake has not finished"),
    PeerState.HALF_ACCEPTED: N_("Already in the pool, but the node and the pool have not accepted each other"),
    PeerState.LEAVING: N_("Still being removed from the pool"),
}


def run_checks(facts: JoinFacts, checks: tuple[JoinCheck, ...] = tuple(JoinCheck)) -> tuple[JoinFinding, ...]:
    """Return the findings of `checks` in the given order, each check's most severe first."""
    machine = facts.machine or MachineInspection()
    available = (
        CHECK_FUNCTIONS
        if facts.machine is not None
        else {check: CHECK_FUNCTIONS[check] for check in (JoinCheck.CLOCK, JoinCheck.PORTS)}
    )
    per_check = (sort_by_severity(available[check](facts, machine)) for check in checks if check in available)
    return tuple(chain.from_iterable(per_check))


def _check_hostname(facts: JoinFacts, machine: MachineInspection) -> Iterator[JoinFinding]:
    if facts.duplicate_of:
        text = _("This machine is already in the profile as {node}").format(node=facts.duplicate_of)
        yield JoinFinding(
            JoinCheck.HOSTNAME, Severity.CRITICAL, text, _("Check the address. A machine can only be added once.")
        )
    hostname = machine.hostname
    if hostname.partition(".")[0] == facts.name or hostname == facts.name:
        yield _ok(JoinCheck.HOSTNAME, _("The host name is {name}").format(name=hostname))
        return
    text = _("The host name is {hostname}, but the profile has {name}").format(hostname=hostname, name=facts.name)
    hint = _("Run “hostnamectl set-hostname {name}” on the machine, or use its host name as the node name.").format(
        name=facts.name
    )
    yield JoinFinding(JoinCheck.HOSTNAME, Severity.WARN, text, hint)


def _check_clock(facts: JoinFacts, machine: MachineInspection) -> Iterator[JoinFinding]:
    own_clock = facts.clock_offsets.get(facts.name)
    if own_clock is None:
        return
    other_offsets = [clock.seconds_ahead for name, clock in facts.clock_offsets.items() if name != facts.name]
    from statistics import median  # imported late to keep startup fast

    offset = own_clock.seconds_ahead - median(other_offsets) if other_offsets else own_clock.seconds_ahead
    uncertainty = own_clock.uncertainty + max(
        (facts.clock_offsets[name].uncertainty for name in facts.clock_offsets if name != facts.name), default=0.0
    )
    skew = max(0.0, abs(offset) - uncertainty)
    if skew >= CLOCK_SKEW_WARNING_SECONDS:
        text = _clock_skew_text(relative_to_nodes=bool(other_offsets), ahead=offset > 0).format(
            seconds=format_decimal(abs(offset), 1)
        )
        hint = _("Files would get wrong timestamps. Set the clock and enable NTP (chrony or timesyncd).")
        yield JoinFinding(
            JoinCheck.CLOCK, Severity.CRITICAL if skew >= CLOCK_SKEW_CRITICAL_SECONDS else Severity.WARN, text, hint
        )
    else:
        text = _("The clock is within {seconds} s of this workstation")
        if other_offsets:
            text = _("The clock is within {seconds} s of the other nodes")
        yield _ok(JoinCheck.CLOCK, text.format(seconds=format_decimal(max(abs(offset), uncertainty, 0.01), 2)))
    if (
        other_offsets
        and skew < CLOCK_SKEW_WARNING_SECONDS
        and abs(own_clock.seconds_ahead) - own_clock.uncertainty >= CLOCK_SKEW_WARNING_SECONDS
    ):
        text = _("The clock of this workstation differs from all nodes by {seconds} s")
        yield JoinFinding(
            JoinCheck.CLOCK, Severity.INFO, text.format(seconds=format_decimal(abs(own_clock.seconds_ahead), 1))
        )
    if machine.ntp_synchronised is False:
        hint = _("Install chrony or systemd-timesyncd.")
        yield JoinFinding(JoinCheck.CLOCK, Severity.INFO, _("The clock is not synchronized by NTP"), hint)


def _clock_skew_text(*, relative_to_nodes: bool, ahead: bool) -> str:
    if relative_to_nodes:
        if ahead:
            return _("The clock is {seconds} s ahead of the other nodes")
        return _("The clock is {seconds} s behind the other nodes")
    if ahead:
        return _("The clock is {seconds} s ahead of this workstation")
    return _("The clock is {seconds} s behind this workstation")


def _check_versions(facts: JoinFacts, machine: MachineInspection) -> Iterator[JoinFinding]:
    release = _most_common({name: other.os_version for name, other in facts.other_machines.items()})
    if release and machine.os_version != release:
        text = _("{release} on this machine, release {other_release} on the other nodes").format(
            release=machine.os_name, other_release=release
        )
        yield JoinFinding(JoinCheck.VERSIONS, Severity.WARN, text, _("Mix releases only during an upgrade."))
    kernel = _most_common({name: _version_prefix(other.kernel, 2) for name, other in facts.other_machines.items()})
    if kernel and _version_prefix(machine.kernel, 2) != kernel:
        text = _("Kernel {version} on this machine, {other_version} on the other nodes").format(
            version=machine.kernel, other_version=kernel
        )
        yield JoinFinding(JoinCheck.VERSIONS, Severity.INFO, text)
    if facts.is_storage_node:
        yield from _check_gluster_version(facts, machine.versions.get("gluster", ""))
    if facts.has_etcd:
        yield from _check_etcd_version(facts, machine.versions.get("etcd", ""))
    parts = [machine.os_name.partition("(")[0].strip(), _("kernel {version}").format(version=machine.kernel)]
    names = {"gluster": "GlusterFS", "etcd": "etcd"}
    parts += [f"{names[name]} {version}" for name, version in machine.versions.items() if name in names]
    yield _ok(JoinCheck.VERSIONS, ", ".join(part for part in parts if part))


def _check_gluster_version(facts: JoinFacts, version: str) -> Iterator[JoinFinding]:
    if not version:
        hint = _("Install the glusterfs-server package in the same version as on the other nodes.")
        yield JoinFinding(
            JoinCheck.VERSIONS,
            Severity.CRITICAL,
            _("GlusterFS is not installed"),
            hint,
            missing_package="glusterfs-server",
        )
        return
    op_versions = [
        int(config.op_version) for config in facts.other_glusterd_configs.values() if config.op_version.isdigit()
    ]
    max_supported_op_version = (
        int(_version_prefix(version)) * 10_000 + 9_999 if _version_prefix(version).isdigit() else 0
    )
    pool_version = _most_common(
        {name: other.versions.get("gluster", "") for name, other in facts.other_machines.items()}
    )
    if max_supported_op_version and op_versions and max(op_versions) > max_supported_op_version:
        text = _("GlusterFS {version} is too old for this pool").format(version=version)
        hint = _("The pool runs at op-version {number}.").format(number=max(op_versions))
        yield JoinFinding(JoinCheck.VERSIONS, Severity.CRITICAL, text, hint)
    elif pool_version and version != pool_version:
        text = _("GlusterFS {version} on this machine, {other_version} on the other nodes").format(
            version=version, other_version=pool_version
        )
        yield JoinFinding(JoinCheck.VERSIONS, Severity.WARN, text, _("Mix versions only during an upgrade."))


def _check_etcd_version(facts: JoinFacts, version: str) -> Iterator[JoinFinding]:
    cluster_version = _most_common(
        {other_member.label: other_member.version for other_member in (facts.etcd.members if facts.etcd else ())}
    )
    if not version and facts.role == NodeRole.MANAGER:
        hint = _("Install the etcd-server package in the same version as on the etcd members.")
        yield JoinFinding(
            JoinCheck.VERSIONS,
            Severity.CRITICAL,
            _("etcd is not installed, but a manager needs it"),
            hint,
            missing_package="etcd-server",
        )
    elif (
        version
        and cluster_version
        and facts.role == NodeRole.MANAGER
        and _version_prefix(version, 2) != _version_prefix(cluster_version, 2)
    ):
        major_differs = _version_prefix(version) != _version_prefix(cluster_version)
        text = _("etcd {version} on this machine, {other_version} on the members").format(
            version=version, other_version=cluster_version
        )
        hint = _("Mix etcd versions only during an upgrade.")
        yield JoinFinding(JoinCheck.VERSIONS, Severity.CRITICAL if major_differs else Severity.WARN, text, hint)


def _check_glusterd(facts: JoinFacts, machine: MachineInspection) -> Iterator[JoinFinding]:
    if not facts.has_gluster:
        yield _ok(JoinCheck.GLUSTERD, _("Not needed in a cluster without GlusterFS"))
        return
    if not facts.is_storage_node:
        yield _ok(JoinCheck.GLUSTERD, _("An edge node hosts no bricks and does not join the pool"))
        return
    if not machine.versions.get("gluster"):
        yield JoinFinding(JoinCheck.GLUSTERD, Severity.UNKNOWN, _("GlusterFS is not installed"))
    elif not machine.is_unit_active("glusterd"):
        fix = _("The join starts glusterd and enables it at boot.")
        yield JoinFinding(JoinCheck.GLUSTERD, Severity.WARN, _("glusterd is not running"), planned_fix=fix)
    elif facts.gluster_peer is not None:
        if facts.gluster_peer.connected:
            yield _ok(JoinCheck.GLUSTERD, _("Already a connected peer of the pool"))
        else:
            text = _(_PEER_STATE_TEXTS.get(facts.gluster_peer.state, N_("Already in the pool, but disconnected")))
            hint = _("Run the diagnosis under GlusterFS, Peers to find the cause.")
            yield JoinFinding(JoinCheck.GLUSTERD, Severity.CRITICAL, text, hint)
    else:
        yield _ok(JoinCheck.GLUSTERD, _("glusterd is running"))
    if machine.is_unit_active("glusterd") and facts.glusterd_enabled is False:
        text = _("glusterd is not enabled and would not start after a reboot")
        yield JoinFinding(JoinCheck.GLUSTERD, Severity.WARN, text, planned_fix=_("The join enables glusterd."))
    if facts.gluster is None and facts.gluster_error:
        text = _("The pool status is unavailable: {reason}").format(reason=facts.gluster_error)
        yield JoinFinding(
            JoinCheck.GLUSTERD, Severity.CRITICAL, text, _("Join the machine once the pool responds again.")
        )


def _check_store(facts: JoinFacts, machine: MachineInspection) -> Iterator[JoinFinding]:
    if facts.store is None:
        text = _("This cluster has no etcd or Consul, so the node is not registered")
        yield JoinFinding(JoinCheck.CLUSTER_STORE, Severity.INFO, text)
        return
    consul = facts.consul_store_facts
    if obstacle := consul_heartbeat.find_obstacle(consul) if consul else _etcd_obstacle(facts, machine):
        yield obstacle
        return
    store = facts.store.label
    if facts.is_heartbeat_active:
        yield _ok(JoinCheck.CLUSTER_STORE, _("The heartbeat is already registered in {store}").format(store=store))
        return
    if facts.registration is not None:
        text = _("{name} is already registered in {store} by something else").format(name=facts.name, store=store)
        hint = _(
            "Another machine may be using this name, or a custom service registers it. "
            "The two would overwrite each other."
        )
        yield JoinFinding(JoinCheck.CLUSTER_STORE, Severity.WARN, text, hint)
    if consul:
        text = _("The machine's Consul agent is a member of datacenter {name}").format(name=consul.state.datacenter)
        yield JoinFinding(JoinCheck.CLUSTER_STORE, Severity.OK, text, consul_heartbeat.token_note(facts, consul))
    else:
        yield from _check_login(facts)


def _etcd_obstacle(facts: JoinFacts, machine: MachineInspection) -> JoinFinding | None:
    if facts.etcd is None or not facts.etcd.has_leader:
        text = _("etcd is unavailable: {reason}").format(reason=facts.etcd_error or _("it has no leader"))
        return JoinFinding(
            JoinCheck.CLUSTER_STORE, Severity.CRITICAL, text, _("Join the machine once etcd responds again.")
        )
    if not machine.versions.get("etcdctl"):
        hint = _("Install the etcd-client package. The heartbeat needs it.")
        return JoinFinding(
            JoinCheck.CLUSTER_STORE,
            Severity.CRITICAL,
            _("etcdctl is not installed"),
            hint,
            missing_package="etcd-client",
        )
    return None


def missing_certificate_finding() -> JoinFinding:
    text = _("etcd requires a client certificate, but the machine has none")
    hint = _(
        "Issue one during the join with the CA certificate and key (--ca-cert, --ca-key), or specify one "
        "that is on the machine (--cert, --key)."
    )
    return JoinFinding(JoinCheck.CLUSTER_STORE, Severity.CRITICAL, text, hint, needs_certificate=True)


def _check_login(facts: JoinFacts) -> Iterator[JoinFinding]:
    login_error = facts.heartbeat_login_error
    lacks_certificate = facts.certificate_required and not facts.heartbeat_login.cert
    if lacks_certificate and facts.stored_ca:
        fix = _("The join issues a client certificate with the stored CA.")
        yield JoinFinding(JoinCheck.CLUSTER_STORE, Severity.INFO, missing_certificate_finding().text, planned_fix=fix)
    elif lacks_certificate:
        yield missing_certificate_finding()
    elif login_error is None:
        text = _("The heartbeat's etcd login will be tested later")
        fix = _("The join first copies etcd's CA certificate to the machine.") if facts.needs_ca_certificate else ""
        yield JoinFinding(JoinCheck.CLUSTER_STORE, Severity.INFO, text, planned_fix=fix)
    elif not login_error:
        text = (
            _("The machine can query etcd with its existing certificates")
            if facts.heartbeat_login.cert
            else _("The machine can query etcd")
        )
        yield _ok(JoinCheck.CLUSTER_STORE, text)
    elif requires_user(login_error):
        text = _("etcd requires a user for the heartbeat")
        yield JoinFinding(
            JoinCheck.CLUSTER_STORE,
            Severity.INFO,
            text,
            planned_fix=_("You will be asked for a user name and password."),
        )
    else:
        text = _("The machine cannot query etcd: {message}").format(message=login_error)
        hint = _(
            "Check the certificates and the connection to port 2379. "
            "You can specify other certificates during the join."
        )
        yield JoinFinding(JoinCheck.CLUSTER_STORE, Severity.WARN, text, hint)


def _check_disks(facts: JoinFacts, _machine: MachineInspection) -> Iterator[JoinFinding]:
    suitable = [disk for disk in facts.disks if disk.mount and not disk.unusable_reason and not disk.warning]
    if not facts.has_gluster:
        yield _ok(JoinCheck.DISKS, _("Not needed in a cluster without GlusterFS"))
    elif suitable:
        names = ", ".join(f"{disk.mount} ({format_size(disk.size)})" for disk in suitable[:4]) + (
            " …" if len(suitable) > 4 else ""
        )
        text = ngettext(
            "{n} file system is suitable for bricks: {names}",
            "{n} file systems are suitable for bricks: {names}",
            len(suitable),
        )
        yield _ok(JoinCheck.DISKS, text.format(n=len(suitable), names=names))
    elif not facts.is_storage_node:
        yield _ok(JoinCheck.DISKS, _("Not needed on an edge node"))
    else:
        hint = _("Create an XFS file system on a disk and mount it, for example at /bricks/d1.")
        if blank := [disk.device for disk in facts.disks if disk.is_blank]:
            hint = _("After the join, these blank disks can be prepared: {names}.").format(names=", ".join(blank))
        yield JoinFinding(JoinCheck.DISKS, Severity.WARN, _("No file system is suitable for bricks"), hint)


def _ok(check: JoinCheck, text: str) -> JoinFinding:
    return JoinFinding(check, Severity.OK, text)


def _most_common(values: Mapping[str, str]) -> str:
    """Return the most common non-empty value, or ""."""
    counted = Counter(value for value in values.values() if value)
    return counted.most_common(1)[0][0] if counted else ""


def _version_prefix(version: str, parts: int = 1) -> str:
    """Return the leading parts of a version: "10.3" gives "10", and "6.1.0-13-amd64" with `parts=2` gives "6.1"."""
    return ".".join(version.split("-")[0].split(".")[:parts])


def _check_leftovers(facts: JoinFacts, machine: MachineInspection) -> Iterator[JoinFinding]:
    """Yield the old cluster data that must be moved aside or reviewed before the machine can join."""
    findings = [*_check_machine_id(facts, machine), *_check_old_pool(facts), *_check_old_etcd(facts, machine)]
    findings += [*_check_old_heartbeat(facts), *_check_old_bricks(facts, machine)]
    yield from findings
    if not findings:
        yield JoinFinding(JoinCheck.LEFTOVERS, Severity.OK, _("No data from an earlier cluster found"))


def _check_machine_id(facts: JoinFacts, machine: MachineInspection) -> Iterator[JoinFinding]:
    clones = [name for name, other in facts.other_machines.items() if other.machine_id == machine.machine_id]
    if clones and machine.machine_id:
        text = _("Same machine-id as {nodes}: one is a clone of the other").format(nodes=", ".join(clones))
        hint = _(
            "Delete /etc/machine-id on the machine, run systemd-machine-id-setup and reboot. "
            "The SSH host keys may be duplicates too."
        )
        yield JoinFinding(JoinCheck.LEFTOVERS, Severity.WARN, text, hint)


def cloned_from(facts: JoinFacts) -> str:
    """Return the peer whose UUID the machine's glusterd shares because it was cloned, or ""."""
    config = facts.glusterd_config
    if config is None or not config.uuid or facts.gluster_peer is not None:
        return ""
    peers = facts.gluster.peers if facts.gluster else ()
    original = next((peer for peer in peers if peer.uuid == config.uuid), None)
    return (original.node or next(iter(original.hostnames), original.uuid)) if original else ""


def must_move_gluster_state(facts: JoinFacts) -> bool:
    """Return whether the old glusterd state must be moved aside and can be moved safely."""
    config = facts.glusterd_config
    if config is None or facts.gluster_peer is not None or not facts.is_storage_node:
        return False
    if not cloned_from(facts) and (facts.connected_peers or _started_volumes(config)):
        return False
    return bool(cloned_from(facts) or config.peers or config.volumes)


def _started_volumes(config: NodeConfig) -> list[str]:
    return [name for name, volume in config.volumes.items() if volume.settings.get("status") == "1"]


def _check_old_pool(facts: JoinFacts) -> Iterator[JoinFinding]:
    config = facts.glusterd_config
    if config is None or facts.gluster_peer is not None or not facts.is_storage_node:
        return
    fix = _("The join renames glusterd's state directory and restarts it with a new UUID. Nothing is deleted.")
    original = cloned_from(facts)
    if original:
        text = _("glusterd has the same UUID as {node}: the machine was cloned").format(node=original)
        yield JoinFinding(JoinCheck.LEFTOVERS, Severity.WARN, text, planned_fix=fix)
    elif facts.connected_peers:
        text = _("The machine belongs to another pool, with {peers}").format(peers=", ".join(facts.connected_peers))
        yield JoinFinding(JoinCheck.LEFTOVERS, Severity.CRITICAL, text, _("Remove it from that pool first."))
    elif started := _started_volumes(config):
        text = _("The machine serves its own volumes: {names}").format(names=", ".join(sorted(started)))
        hint = _("Their clients would lose access. Stop and delete these volumes first.")
        yield JoinFinding(JoinCheck.LEFTOVERS, Severity.CRITICAL, text, hint)
    elif config.peers:
        pool_names = {
            name for peer in (facts.gluster.peers if facts.gluster else ()) for name in (*peer.hostnames, peer.node)
        }
        text = _("glusterd still has the configuration of another pool, with {peers}")
        if set(config.peers) & pool_names:
            text = _("glusterd still considers itself a member of this pool, with {peers}")
        yield JoinFinding(
            JoinCheck.LEFTOVERS, Severity.WARN, text.format(peers=", ".join(config.peers)), planned_fix=fix
        )
    elif config.volumes:
        text = _("glusterd still has the configuration of old volumes: {names}").format(
            names=", ".join(sorted(config.volumes))
        )
        yield JoinFinding(JoinCheck.LEFTOVERS, Severity.WARN, text, planned_fix=fix)


def must_move_etcd_data(facts: JoinFacts) -> bool:
    """Return whether the data of an unrelated etcd must be moved aside and can be moved safely."""
    return (
        facts.machine is not None and _has_foreign_etcd(facts, facts.machine) and not _is_in_etcd_cluster(facts.machine)
    )


def _has_foreign_etcd(facts: JoinFacts, machine: MachineInspection) -> bool:
    return bool(machine.etcd_data_dir) and facts.etcd_member is None and facts.etcd is not None


def _is_in_etcd_cluster(machine: MachineInspection) -> bool:
    """Return whether its etcd is running in a multi-member cluster, which would lose a member."""
    return machine.is_unit_active("etcd") and "," in machine.etcd_settings.get("ETCD_INITIAL_CLUSTER", "")


def _check_old_etcd(facts: JoinFacts, machine: MachineInspection) -> Iterator[JoinFinding]:
    if not _has_foreign_etcd(facts, machine):
        return
    if _is_in_etcd_cluster(machine):
        text = _("etcd is running as a member of another cluster")
        hint = _("Remove it from that cluster first with “etcdctl member remove”.")
        yield JoinFinding(JoinCheck.LEFTOVERS, Severity.CRITICAL, text, hint)
        return
    text = _("{dir} contains old etcd data").format(dir=machine.etcd_data_dir)
    if machine.is_unit_active("etcd"):
        text = _("A standalone etcd is running, with its data in {dir}").format(dir=machine.etcd_data_dir)
    fix = _("The join stops etcd and renames its data directory. Nothing is deleted.")
    yield JoinFinding(JoinCheck.LEFTOVERS, Severity.WARN, text, planned_fix=fix)


def _check_old_heartbeat(facts: JoinFacts) -> Iterator[JoinFinding]:
    heartbeat = facts.heartbeat
    if heartbeat is None or not heartbeat.installed:
        return
    foreign_endpoints = set(heartbeat.endpoints) - set(facts.heartbeat_endpoints)
    configured_name = heartbeat.settings.get("NODE_NAME", "")
    if configured_name != facts.name or (foreign_endpoints and len(foreign_endpoints) == len(heartbeat.endpoints)):
        text = _("A heartbeat service is already installed, for {name} at {endpoints}")
        text = text.format(name=configured_name or "—", endpoints=", ".join(heartbeat.endpoints) or "—")
        yield JoinFinding(JoinCheck.LEFTOVERS, Severity.WARN, text, planned_fix=_("The join overwrites its settings."))


def _check_old_bricks(facts: JoinFacts, machine: MachineInspection) -> Iterator[JoinFinding]:
    if not facts.has_gluster:
        return
    known = {
        brick.path
        for volume in (facts.gluster.volumes if facts.gluster else ())
        for brick in volume.bricks
        if brick.node == facts.name
    }
    old = [path for path in machine.leftover_bricks if path not in known]
    if old:
        text = _("Former brick directories: {paths}").format(paths=", ".join(sorted(old)[:5]))
        hint = _("Their files are kept. A new volume must use other directories or move these aside.")
        yield JoinFinding(JoinCheck.LEFTOVERS, Severity.WARN, text, hint)
    elif not machine.leftover_bricks_checked:
        text = _("Cannot check for former brick directories")
        yield JoinFinding(
            JoinCheck.LEFTOVERS,
            Severity.UNKNOWN,
            text,
            _("Install the attr package to enable this check."),
            missing_package="attr",
        )


CHECK_FUNCTIONS: Mapping[JoinCheck, Callable[[JoinFacts, MachineInspection], Iterator[JoinFinding]]] = {
    JoinCheck.HOSTNAME: _check_hostname,
    JoinCheck.NAME_RESOLUTION: check_names,
    JoinCheck.CLOCK: _check_clock,
    JoinCheck.VERSIONS: _check_versions,
    JoinCheck.PORTS: check_ports,
    JoinCheck.GLUSTERD: _check_glusterd,
    JoinCheck.CLUSTER_STORE: _check_store,
    JoinCheck.DISKS: _check_disks,
    JoinCheck.LEFTOVERS: _check_leftovers,
}
