"""The preconditions and postconditions of OSD plans."""

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from nasclustergui.core.check import Check
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, PlanOutdated
from nasclustergui.core.events import Resolution
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.patience import Obstacle, Patience
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import PostconditionUnsatisfiable
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.osds.filling import filling_obstacle
from nasclustergui.subsystems.ceph.osds.safety import reason_against_giving_up
from nasclustergui.subsystems.ceph.verification import describe_differences, does_not_exist_text, still_exists_text

_POLL_SECONDS = 3.0
_SETTLED_POLLS = 6  # The manager's view of the placement groups lags behind a change of the map.
_PEERING_SECONDS = 60.0  # After an OSD has stopped, the others first agree on what they have.
_WEIGHT_PRECISION = 1e-4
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


class OsdDispensable(OsdCheck, precondition="osd.dispensable"):
    """It is still the same OSD, and the others have everything that it has."""

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        deadline = time.monotonic() + _PEERING_SECONDS
        while True:
            state = manager.read(job)
            osd = state.osd(self.osd)
            if osd is None or osd.uuid != self.uuid:
                return does_not_exist_text(f"osd.{self.osd}")
            reason = reason_against_giving_up(state, osd)
            if not reason or osd.is_up or time.monotonic() > deadline:
                return reason
            job.sleep(_POLL_SECONDS)


@dataclass(frozen=True)
class OsdHasCrushWeight(Check[CephManager], postcondition="osd.has_crush_weight"):
    osd: int
    weight: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        osd = manager.read(job).osd(self.osd)
        if osd is None:
            return does_not_exist_text(f"osd.{self.osd}")
        if abs(osd.crush_weight - float(self.weight)) < _WEIGHT_PRECISION:
            return ""
        return describe_differences({"crush_weight": self.weight}, {"crush_weight": f"{osd.crush_weight:.5f}"})


@dataclass(frozen=True)
class DiskFilled(Check[CephManager], precondition="osd.disk_filled"):
    """The OSD on the disk runs, and Ceph has nothing left to copy. The check waits for that while there is progress."""

    disk: str
    node: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        patience = Patience()
        settled_polls = 0
        while True:
            try:
                state = manager.read(job)
                obstacle = filling_obstacle(state, self.node, self.disk)
                progress = state.recovery.progress if state.recovery.pending_objects else None
            except NasError as error:
                obstacle = Obstacle(str(error), Resolution.AUTOMATIC)
                progress = None
            settled_polls = 0 if obstacle else settled_polls + 1
            if settled_polls == _SETTLED_POLLS:
                return ""
            if obstacle is not None:
                job.report_progress(obstacle.text, progress)
                if patience.has_run_out(obstacle):
                    raise NasError(obstacle.text, hint=obstacle.stop_reason)
            job.sleep(_POLL_SECONDS)
