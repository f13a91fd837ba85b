"""Find thin arbiters, the tie-breakers of replica 2 volumes. They may run on a machine outside the pool.

`volume info --xml` and `volume status` omit them; only the plain `volume info` lists them. GlusterFS does not report
whether they are running, but the self-heal daemons keep a connection to them.
"""

import time
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.service_catalog import GLUSTERD_PORT
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, rejection_error
from nasclustergui.subsystems.gluster.commands.volumes import parse_volumes_plain
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus
from nasclustergui.subsystems.gluster.parallel import gather_results_or_errors

RETRY_INTERVAL = 60.0  # seconds after a failure
DEFAULT_PORT = str(GLUSTERD_PORT)  # overridden by the volume's client.ta-brick-port
CONNECTIONS_SCRIPT = load_script("gluster", "thin_arbiter_connections.sh")


def thin_arbiter_endpoint(volume: Volume, location: str) -> tuple[str, str]:
    """Return the host and port of the volume's thin arbiter at `location` ("host:/path")."""
    return location.partition(":/")[0], volume.options.get("client.ta-brick-port", DEFAULT_PORT)


class ThinArbiterCache:
    """Caches the thin arbiter of each volume, which is fixed when the volume is created."""

    def __init__(self, client: GlusterClient, node_names: Mapping[str, str]) -> None:
        """`node_names` maps host names and addresses to node names in the profile."""
        self._client = client
        self._node_names = node_names
        self._locations: dict[str, str] = {}  # by volume UUID; "" if it has none
        self._failed_at = -RETRY_INTERVAL

    def fill_in_thin_arbiters(self, volumes: Sequence[Volume], job: Job) -> tuple[Volume, ...]:
        """Return the volumes with their thin arbiters filled in. Each new replica 2 volume is queried once."""
        if any(volume.replica == 2 and volume.uuid not in self._locations for volume in volumes):
            self._read_locations(job)
        return tuple(
            self._with_thin_arbiter(volume, location, job) if (location := self._locations.get(volume.uuid)) else volume
            for volume in volumes
        )

    def _with_thin_arbiter(self, volume: Volume, location: str, job: Job) -> Volume:
        """Add the thin arbiter to the volume. It counts as online if any brick node is connected to it."""
        host, port = thin_arbiter_endpoint(volume, location)
        command = Command(("sh", "-c", CONNECTIONS_SCRIPT, "sh", host, port), timeout=5.0)
        nodes = {brick.node for brick in volume.bricks} - {"", *self._client.faults_by_node}
        queries = {node: partial(self._client.query_node, node, command, _parse_connected, job) for node in nodes}
        connected = [response for response in gather_results_or_errors(queries).values() if isinstance(response, bool)]
        up = any(connected) if connected and volume.status is VolumeStatus.STARTED else None
        return replace(
            volume, thin_arbiter=location, thin_arbiter_node=self._node_names.get(host, ""), thin_arbiter_online=up
        )

    def _read_locations(self, job: Job) -> None:
        if time.monotonic() - self._failed_at < RETRY_INTERVAL:
            return
        try:
            volumes, _node = self._client.query(commands.volume_info(xml=False), parse_volumes_plain, job)
        except NasError:
            self._failed_at = time.monotonic()
        else:
            self._locations = {volume.uuid: volume.thin_arbiter for volume in volumes}


def _parse_connected(response: GlusterResponse) -> bool:
    if response.result.status:
        raise rejection_error(response)
    return "up" in response.result.stdout
