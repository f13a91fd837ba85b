"""Tell a self-heal daemon that has stopped from one that is still starting."""

from collections.abc import Mapping, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, translate_parse_errors
from nasclustergui.subsystems.gluster.commands.status import SELF_HEAL_DAEMON, StatusReport
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.pool import query_in_parallel

START_SECONDS = 30  # how long the daemon may take to start after glusterd or a brick has started, or a volume changed

# Prints the node's time, and then when each of these events last happened.
START_TIMES_SCRIPT = (
    "date +%s; stat -c %Y /var/run/glusterd.socket /var/run/gluster/vols/*/*.pid /var/lib/glusterd/vols/*/info"
)
START_TIMES_COMMAND = Command(("sh", "-c", START_TIMES_SCRIPT), timeout=6.0, include_in_recording=False)


def find_stopped_heal_daemons(
    client: GlusterClient,
    volumes: Sequence[Volume],
    reports: Mapping[str, StatusReport],
    previously_stopped: frozenset[str],
    job: Job,
) -> frozenset[str]:
    """Return the UUIDs of the peers whose self-heal daemon is reported offline and is not about to start.

    `previously_stopped` is the previous result. For a node that cannot be queried, glusterd's report alone decides.
    """
    offline = frozenset(
        daemon.host_uuid
        for report in reports.values()
        for daemon in report.daemons
        if daemon.kind == SELF_HEAL_DAEMON and daemon.online is False
    )
    new = offline - previously_stopped
    if not new:
        return offline
    uuid_by_node = {
        brick.node: brick.host_uuid
        for volume in volumes
        for brick in volume.bricks
        if brick.node and brick.host_uuid in new
    }
    starting, _errors = query_in_parallel(
        uuid_by_node.keys() - client.faults_by_node.keys(),
        lambda node: client.query_node(node, START_TIMES_COMMAND, _has_recent_start, job),
    )
    return offline - {uuid for node, uuid in uuid_by_node.items() if starting.get(node)}


def _has_recent_start(response: GlusterResponse) -> bool:
    with translate_parse_errors(response):
        now, *start_times = map(int, response.result.stdout.split())
    return any(abs(now - started_at) < START_SECONDS for started_at in start_times)
