"""Tell this cluster's own setup, finished or not, from the leftovers of another cluster. No I/O.

Before it installs anything, the setup writes the names of the cluster and of the node to a file on the machine.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.cluster.setup.checks.failover import check_foreign_ceph
from nasclustergui.cluster.setup.checks.model import CheckReport, CheckResult, MachineSurvey
from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.files import NO_BACKUP, replace_file_step
from nasclustergui.machines.heartbeat.files import UNIT as HEARTBEAT_UNIT

OWNER_FILE = "/var/lib/nascluster/cluster"


def ownership_steps(description: ClusterDescription, report: CheckReport) -> tuple[Step, ...]:
    """Return the steps that mark the machines as members. They must run before anything is installed."""
    unmarked = (name for name, machine in report.machines.items() if machine.owner is None)
    return in_parallel(_("Prepare the nodes"), [ownership_step(description.name, name) for name in unmarked])


def ownership_step(cluster: str, name: str) -> Step:
    text = _("The machines are marked as members of {cluster}").format(cluster=cluster)
    is_marked = command_succeeds(text, Command(("cat", OWNER_FILE)), expected_output=f"{cluster}\n{name}")
    title = _("Mark the machine as a member of {cluster}").format(cluster=cluster)
    step = replace_file_step(name, title, OWNER_FILE, f"{cluster}\n{name}\n", backup_suffix=NO_BACKUP)
    return replace(step, postconditions=(is_marked,))


def is_member(cluster: str, machine: MachineSurvey, machines: Sequence[MachineSurvey]) -> bool:
    """Return whether the machine is marked as this node of the cluster, or has joined the pool of a marked machine."""
    if machine.owner is not None:
        return (machine.owner.cluster, machine.owner.node) == (cluster, machine.name)
    marked = (other for other in machines if other.owner and other.owner.cluster == cluster)
    return any(_has_peer(other, machine) and _has_peer(machine, other) for other in marked)


def _has_peer(machine: MachineSurvey, peer: MachineSurvey) -> bool:
    return not {peer.name, *(address.ip for address in peer.interfaces)}.isdisjoint(machine.glusterd.peers)


def check_leftovers(
    description: ClusterDescription, machine: MachineSurvey, others: Sequence[MachineSurvey]
) -> Iterator[CheckResult]:
    yield from _check_clone(machine, [other for other in others if other.address != machine.address])
    if machine.owner is not None and not machine.is_member:
        text = _("The machine was set up as {node} of the cluster {cluster}")
        remedy = _("Check the address and both names. If the machine has left that cluster, delete {file} on it.")
        text = text.format(node=machine.owner.node, cluster=machine.owner.cluster)
        yield CheckResult(Severity.CRITICAL, text, remedy.format(file=OWNER_FILE))
    elif machine.is_member and machine.is_set_up:
        text = _("Already part of {cluster}; the setup does not repair existing components")
        yield CheckResult(Severity.OK, text.format(cluster=description.name))
    elif machine.is_member:
        yield CheckResult(
            Severity.OK,
            _("Already part of {cluster}; only what is missing will be set up").format(cluster=description.name),
        )
    else:
        yield from _check_foreign_services(machine)
        yield from check_foreign_ceph(description, machine)
        yield CheckResult(Severity.OK, _("No configuration of an earlier cluster was found"))


def _check_clone(machine: MachineSurvey, others: Sequence[MachineSurvey]) -> Iterator[CheckResult]:
    machine_id = machine.inspection.machine_id
    if twins := [other.name for other in others if machine_id and other.inspection.machine_id == machine_id]:
        text = _("The machine was cloned: its machine ID is also that of {nodes}").format(nodes=", ".join(twins))
        remedy = _(
            "DHCP leases and logs can get mixed up. "
            "On the clone, empty /etc/machine-id, delete /var/lib/dbus/machine-id and reboot."
        )
        yield CheckResult(Severity.WARN, text, remedy)
    uuid = machine.glusterd.uuid
    twins = [other.name for other in others if uuid and other.glusterd.uuid == uuid]
    if twins and not (machine.is_member and machine.glusterd.peers):  # A pool member must keep its UUID.
        text = _("glusterd has the same UUID as {node}: the machine was cloned").format(node=", ".join(twins))
        yield CheckResult(
            Severity.CRITICAL, text, _("On the clone, stop glusterd and delete /var/lib/glusterd/glusterd.info.")
        )


def _check_foreign_services(machine: MachineSurvey) -> Iterator[CheckResult]:
    inspection = machine.inspection
    glusterd = machine.glusterd
    remedy = _(
        "If that cluster is still in use, add it as an existing cluster. Otherwise stop {unit} and move {path} aside."
    )
    gluster_remedy = remedy.format(unit="glusterd", path="/var/lib/glusterd/{peers,vols}")
    if glusterd.peers:
        text = _("The machine belongs to another pool, with {peers}").format(peers=", ".join(glusterd.peers))
        yield CheckResult(Severity.CRITICAL, text, gluster_remedy)
    if glusterd.volumes:
        text = _("glusterd still has the configuration of old volumes: {names}").format(
            names=", ".join(glusterd.volumes)
        )
        yield CheckResult(Severity.CRITICAL, text, gluster_remedy)
    if inspection.etcd_data_dir:
        text = _("{dir} contains old etcd data").format(dir=inspection.etcd_data_dir)
        if "," in inspection.etcd_settings.get("ETCD_INITIAL_CLUSTER", ""):
            yield CheckResult(Severity.CRITICAL, text, remedy.format(unit="etcd", path=inspection.etcd_data_dir))
        else:
            yield CheckResult(
                Severity.INFO, text, _("On a manager, the setup moves the old etcd data aside if it holds no keys.")
            )
    if inspection.is_unit_active(HEARTBEAT_UNIT):
        text = _("The machine sends its heartbeat to another cluster")
        yield CheckResult(Severity.CRITICAL, text, remedy.format(unit=HEARTBEAT_UNIT, path="/etc/nascluster"))
    if inspection.leftover_bricks:
        text = _("Former brick directories: {paths}").format(paths=", ".join(sorted(inspection.leftover_bricks)[:5]))
        yield CheckResult(
            Severity.WARN, text, _("Their files are kept. A new volume must use other directories or move these aside.")
        )
