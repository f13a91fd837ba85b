"""The wait for a leaving node's data."""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.ceph.manager import CephManager

_POLL_SECONDS = 3.0


@dataclass(frozen=True)
class NodeHoldsNoData(Check[CephManager], precondition="node.emptied"):
    """No data depends on these OSDs. The check waits for that, for as long as they stay out."""

    node: str
    osds: tuple[int, ...]

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        most_groups = 1
        while True:
            try:
                listed = [osd for osd in manager.query("osd", "dump", job=job)["osds"] if osd["osd"] in self.osds]
                if len(listed) < len(self.osds) or any(osd["in"] for osd in listed):
                    return _("A disk of {node} was put back into use or removed meanwhile.").format(node=self.node)
                # With JSON output, this command also succeeds if an OSD is not safe to destroy.
                answer = manager.query("osd", "safe-to-destroy", *map(str, self.osds), job=job)
                if set(answer["safe_to_destroy"]) >= set(self.osds):
                    return ""
                groups = manager.query("pg", "ls", "remapped", "degraded", job=job).get("pg_stats", ())
            except NasError as error:  # For example, while placement groups are peering or the manager restarts
                job.report_progress(str(error))
            else:
                most_groups = max(most_groups, len(groups))
                text = _("Moving the data of {node} to the other nodes").format(node=self.node)
                job.report_progress(text, 1 - len(groups) / most_groups if groups else None)
            job.sleep(_POLL_SECONDS)
