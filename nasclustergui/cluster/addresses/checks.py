"""The postconditions of a change of addresses or of a name."""

from contextlib import closing
from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.keyvalue.nodes.hooks import node_records
from nasclustergui.remote.node import run_checked
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.clients.model import ClientList
from nasclustergui.subsystems.gluster.clients.read import DAEMON_NAMES, read_clients_of_volumes
from nasclustergui.subsystems.gluster.liveness.read import find_partial_clients, survey_bricks
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.self_heal import is_heal_daemon_disabled
from nasclustergui.subsystems.gluster.subsystem import GLUSTER


@dataclass(frozen=True)
class NodeResponds(Check[Session], postcondition="responds"):
    node: str

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        session.nodes.retry_now(self.node)
        run_checked(session.nodes[self.node], Command(("true",), timeout=10.0), job)
        return ""


@dataclass(frozen=True)
class HeartbeatArrives(Check[Session], postcondition="heartbeat_arrives"):
    node: str

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        with closing(Session(session.profile, session.credentials)) as fresh:
            records = node_records(fresh.read_all(job), none_if_stale=True)
        if records and self.node in records.registered_nodes:
            return ""
        return _("No heartbeat arrives from {node}.").format(node=self.node)


@dataclass(frozen=True)
class ClientsReachAllBricks(Check[Session], postcondition="clients_reach_bricks"):
    """The probes succeed even while a mount or self-heal daemon looks for a brick at its old address."""

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        with closing(Session(session.profile, session.credentials)) as fresh:
            fresh.nodes.connect_all()
            manager = fresh.require_manager(GLUSTER)
            state = manager.read_once(job)
            volumes = [volume for volume in state.volumes if volume.status is VolumeStatus.STARTED]
            if not volumes:
                return ""
            survey = survey_bricks(manager.pool, volumes, job, fallback_node=state.queried_node)
            by_volume = find_partial_clients(manager.pool, volumes, survey, job)
            if names := sorted({client.name for clients in by_volume.values() for client in clients}):
                return _("Mount the volumes again on these clients: {clients}.").format(clients=", ".join(names))
            healed = [volume for volume in volumes if _needs_heal_daemons(volume)]
            for volume in healed:
                if not survey.all_responded(volume):
                    return _("Not all bricks of {volume} respond.").format(volume=volume.name)
            listings = read_clients_of_volumes(manager.pool, healed, job)
        return next(filter(None, map(describe_disconnected_heal_daemon, healed, listings, strict=True)), "")


def _needs_heal_daemons(volume: Volume) -> bool:
    return volume.type is not VolumeType.DISTRIBUTE and not is_heal_daemon_disabled(volume)


def describe_disconnected_heal_daemon(volume: Volume, listing: ClientList) -> str:
    """Name a node of the volume whose self-heal daemon is missing on a running brick, or return ""."""
    daemons = [client for client in listing.clients if client.name == _(DAEMON_NAMES["glustershd"])]
    running = [brick for brick in volume.bricks if brick.online is not False]
    for node in dict.fromkeys(brick.node for brick in running if brick.node):
        connected = {name for daemon in daemons if daemon.host == node for name in daemon.bricks}
        if missing := [brick.name for brick in running if brick.name not in connected]:
            text = _(
                "The self-heal daemon on {node} is not connected to {bricks}. "
                "Check the firewalls and /var/log/glusterfs/glustershd.log."
            )
            return listing.node_errors.get(node) or text.format(node=node, bricks=summarize_names(missing))
    return ""
