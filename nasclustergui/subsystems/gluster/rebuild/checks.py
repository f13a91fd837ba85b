"""The comparison of a mounted brick with its replicas, before it starts. See docs/design/rebuild.md."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Annotated

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import JSON
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, PlanOutdated
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import require_tagged_lines
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.rebuild.model import BrickSlot, PeerRebuildFacts

_TIMEOUT = 1200.0


@dataclass(frozen=True)
class BrickIsCurrent(Check[Pool], precondition="brick_is_current"):
    """The brick has the latest changes that one of its replicas believes it to have. `replicas` are paths by node."""

    node: str
    path: str
    is_arbiter: bool
    replicas: Annotated[dict[str, str], JSON]

    @staticmethod
    def for_slot(facts: PeerRebuildFacts, slot: BrickSlot) -> BrickIsCurrent | None:
        """Return None if there is no replica to compare with."""
        nodes = {member.uuid: name for name, member in facts.members.items()}
        sources = (brick for brick in slot.partners if brick.name in facts.references and not brick.arbiter)
        replicas = {nodes[brick.host_uuid]: brick.path for brick in sources}
        if slot.volume.type not in REPLICATED_TYPES or not replicas:
            return None
        return BrickIsCurrent(facts.node, slot.brick.path, is_arbiter=slot.brick.arbiter, replicas=replicas)

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        text = _("{path} on {node} lacks changes that no heal would repair, so it was not started.")
        return "" if self.holds(pool, job) else text.format(path=self.path, node=self.node)

    def refusal(self, difference: str) -> NasError:
        hint = _("Attach the newer disk if there is one. Otherwise start again, to fill the brick from its replicas.")
        return PlanOutdated(difference, hint=hint)

    def holds(self, pool: Pool, job: Job) -> bool:
        return any(self._agrees_with(pool, node, job) for node in self.replicas)

    def _agrees_with(self, pool: Pool, replica: str, job: Job) -> bool:
        expected = _read_fingerprints(pool, replica, self.replicas[replica], job, gfids=())
        if not expected:
            return True
        found = _read_fingerprints(pool, self.node, self.path, job, gfids=expected)
        compared = slice(2 if self.is_arbiter else None)  # An arbiter has no contents.
        return all(fingerprint[compared] == expected[gfid][compared] for gfid, fingerprint in found.items())


def _read_fingerprints(pool: Pool, node: str, path: str, job: Job, *, gfids: Iterable[str]) -> dict[str, list[str]]:
    argv = ("perl", "-e", load_compact_script("gluster", "fingerprints.pl"), path, *gfids)
    tags = require_tagged_lines(node, pool.run_on_node(node, Command(argv, timeout=_TIMEOUT, read_only=True), job))
    entries = (line.split() for line in tags.get("entry", ()))
    # A brick with a backlog of its own may have deleted what its replica still has.
    return {gfid: fingerprint for gfid, *fingerprint in entries if "backlog" not in tags or fingerprint != ["missing"]}
