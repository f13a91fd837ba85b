"""The preconditions of peer changes."""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster.commands import gluster
from nasclustergui.subsystems.gluster.commands.peers import parse_peers
from nasclustergui.subsystems.gluster.peers.diagnosis import diagnose_peers
from nasclustergui.subsystems.gluster.peers.model import bricks_on
from nasclustergui.subsystems.gluster.peers.read import survey_pool
from nasclustergui.subsystems.gluster.pool import Pool


@dataclass(frozen=True)
class PeerAbsent(Check[Pool], precondition="peer_absent"):
    host: str

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        is_member = any(self.host in peer.hostnames for peer in pool.read_volumes_and_peers(job).peers)
        return _("{host} has already joined the pool.").format(host=self.host) if is_member else ""


@stored_as(uuid="id")
@dataclass(frozen=True)
class PeerCheck(Check[Pool]):
    peer: str
    uuid: str


class PeerPresent(PeerCheck, precondition="peer_present"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        is_member = any(peer.uuid == self.uuid for peer in pool.read_volumes_and_peers(job).peers)
        return "" if is_member else _("{peer} is no longer in the pool.").format(peer=self.peer)


class PeerWithoutBricks(PeerCheck, precondition="peer_without_bricks"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        state = pool.read_volumes_and_peers(job)
        peer = next((peer for peer in state.peers if peer.uuid == self.uuid), None)
        bricks = bricks_on(peer, state) if peer else ()
        names = ", ".join(brick.name for _volume, brick in bricks)
        return _("{peer} now has bricks: {bricks}.").format(peer=self.peer, bricks=names) if bricks else ""


@dataclass(frozen=True)
class PeerRejected(Check[Pool], precondition="peer_rejected"):
    node: str

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        diagnosis = diagnose_peers(survey_pool(pool, job), pool.read_volumes_and_peers(job))
        if self.node not in diagnosis.rejected_nodes:
            return _("{node} is no longer rejected.").format(node=self.node)
        if diagnosis.has_majority:
            return ""
        return _("There is no longer a majority of peers with the same configuration.")


@dataclass(frozen=True)
class GlusterdUnresponsive(Check[Pool], precondition="glusterd_hangs"):
    """glusterd still hangs. If the node itself is unreachable, the check raises NodeError."""

    node: str

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        try:
            pool.client.query_node(self.node, gluster("pool", "list", timeout=3), parse_peers, job)
        except ServiceDown:
            return ""
        return _("glusterd on {node} is responding again.").format(node=self.node)
