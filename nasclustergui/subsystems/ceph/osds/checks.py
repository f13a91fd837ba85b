"""The preconditions and postconditions of OSD plans."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from nasclustergui.core.check import Check
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, PlanOutdated
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import PostconditionUnsatisfiable
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.verification import describe_differences, does_not_exist_text, still_exists_text

_POLL_SECONDS = 3.0
_OSD_ROOT = "/var/lib/ceph/osd"


def _read_osd(manager: CephManager, osd_id: int, job: Job) -> dict[str, Any] | None:
    return next((osd for osd in manager.query("osd", "dump", job=job)["osds"] if osd["osd"] == osd_id), None)


@dataclass(frozen=True)
class OsdCheck(Check[CephManager]):
    """A statement about one OSD. Ceph reuses IDs, but not UUIDs."""

    osd: int
    uuid: str
    node: str


class OsdOnNode(OsdCheck, precondition="osd.on_node"):
    """The node's unit ceph-osd@N would run this OSD, which it does not for an OSD in a container."""

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        directory = f"{_OSD_ROOT}/ceph-{self.osd}"
        if manager.nodes[self.node].run(Command(("cat", f"{directory}/fsid")), job).stdout.strip() != self.uuid:
            text = _("{path} on {node} does not hold this OSD.").format(path=directory, node=self.node)
            raise PlanOutdated(
                text, hint=_("The OSD's disk may have failed or not be activated, or the OSD runs in a container.")
            )
        return ""


class OsdSafeToDestroy(OsdCheck, precondition="osd.safe_to_destroy"):
    """No data depends on the OSD. The check waits for that, for as long as the OSD stays out."""

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        osd_id = str(self.osd)
        most_groups = 1
        while True:
            entry = _read_osd(manager, self.osd, job)
            if entry is None or entry["in"] or entry["uuid"] != self.uuid:
                return _("osd.{id} was marked in or removed in the meantime.").format(id=osd_id)
            try:
                # With JSON output, this command also succeeds if the OSD is not safe to destroy.
                if self.osd in manager.query("osd", "safe-to-destroy", osd_id, job=job)["safe_to_destroy"]:
                    return ""
                groups = len(manager.query("pg", "ls-by-osd", f"osd.{osd_id}", job=job).get("pg_stats", ()))
            except NasError as error:  # For example, while placement groups are peering or the manager restarts
                job.report_progress(str(error))
            else:
                most_groups = max(most_groups, groups)
                text = _("Waiting until osd.{id} is safe to destroy. Placement groups left: {count}")
                job.report_progress(text.format(id=osd_id, count=groups), 1 - groups / most_groups if groups else None)
            job.sleep(_POLL_SECONDS)


@dataclass(frozen=True)
class OsdHas(Check[CephManager], postcondition="osd.has"):
    osd: int
    expected: Mapping[str, str]  # Values of its entry in the OSD map

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        osd = _read_osd(manager, self.osd, job)
        if osd is None:
            return does_not_exist_text(f"osd.{self.osd}")
        return describe_differences(self.expected, {**osd, "weight": f"{osd['weight']:.2f}"})


class OsdAbsent(OsdCheck, postcondition="osd.absent"):
    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        return still_exists_text(f"osd.{self.osd}") if _read_osd(manager, self.osd, job) else ""


def _raise_if_all_failed(node: Node, units: Sequence[str], job: Job) -> None:
    """End the wait for an OSD once systemd has given up restarting every unit that could run it."""
    if not units:
        return
    states = node.run(Command(("systemctl", "is-failed", *units)).as_side_effect_free(), job).stdout.split()
    if set(states) == {"failed"}:
        raise PostconditionUnsatisfiable(
            _("{unit} has failed on {node}.").format(unit=", ".join(units), node=node.name),
            hint=_("Its log may show the reason: {command}").format(command=" -u ".join(("journalctl", *units))),
        )


@dataclass(frozen=True)
class OsdStarted(Check[CephManager], postcondition="osd.started"):
    osd: int
    node: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        _raise_if_all_failed(manager.nodes[self.node], [f"ceph-osd@{self.osd}"], job)
        return OsdHas(self.osd, {"up": "1"}).find_difference(manager, step, job)


@dataclass(frozen=True)
class OsdUpOnDisk(Check[CephManager], postcondition="osd.up_on_disk"):
    disk: str
    node: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        if any(osd.is_up and osd.node == self.node and self.disk in osd.devices for osd in manager.read(job).osds):
            return ""
        # Ceph learns an OSD's disk only when it starts. The OSD of a replaced disk may still link to the same name.
        node = manager.nodes[self.node]
        list_units = shell(load_compact_script("ceph", "osd_units.sh"), self.disk, _OSD_ROOT).as_side_effect_free()
        _raise_if_all_failed(node, node.run(list_units, job).stdout.split(), job)
        return _("No running OSD uses this disk.")
