"""The preconditions, waits and postconditions of OSD plans.

A check raises PlanOutdated. A verifier returns what differs from its postcondition, or "" if it holds.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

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


def _read_osd(manager: CephManager, osd_id: str, job: Job) -> dict[str, Any] | None:
    return next((osd for osd in manager.query("osd", "dump", job=job)["osds"] if str(osd["osd"]) == osd_id), None)


def _check_on_node(manager: CephManager, step: Step, job: Job) -> None:
    """Refuse unless the node's unit ceph-osd@N would run this OSD, which it does not for an OSD in a container."""
    directory = f"{_OSD_ROOT}/ceph-{step.driver_args['osd']}"
    node = step.driver_args["node"]
    if manager.nodes[node].run(Command(("cat", f"{directory}/fsid")), job).stdout.strip() != step.driver_args["uuid"]:
        text = _("{path} on {node} does not hold this OSD.").format(path=directory, node=node)
        raise PlanOutdated(
            text, hint=_("The OSD's disk may have failed or not be activated, or the OSD runs in a container.")
        )


def _wait_until_safe_to_destroy(manager: CephManager, step: Step, job: Job) -> None:
    osd_id = step.driver_args["osd"]
    most_groups = 1
    while True:
        entry = _read_osd(manager, osd_id, job)
        if entry is None or entry["in"] or entry["uuid"] != step.driver_args["uuid"]:
            raise PlanOutdated(_("osd.{id} was marked in or removed in the meantime.").format(id=osd_id))
        try:
            # With JSON output, this command also succeeds if the OSD is not safe to destroy.
            if int(osd_id) in manager.query("osd", "safe-to-destroy", osd_id, job=job)["safe_to_destroy"]:
                return
            groups = len(manager.query("pg", "ls-by-osd", f"osd.{osd_id}", job=job).get("pg_stats", ()))
        except NasError as error:  # For example, while placement groups are peering or the manager restarts
            job.report_progress(str(error))
        else:
            most_groups = max(most_groups, groups)
            text = _("Waiting until osd.{id} is safe to destroy. Placement groups left: {count}")
            job.report_progress(text.format(id=osd_id, count=groups), 1 - groups / most_groups if groups else None)
        job.sleep(_POLL_SECONDS)


def _verify_entry(manager: CephManager, expected: Mapping[str, str], job: Job) -> str:
    osd = _read_osd(manager, expected["osd"], job)
    if osd is None:
        return does_not_exist_text(f"osd.{expected['osd']}")
    return describe_differences(expected, {**osd, "weight": f"{osd['weight']:.2f}"})


def _verify_absent(manager: CephManager, args: Mapping[str, str], job: Job) -> str:
    return still_exists_text(f"osd.{args['osd']}") if _read_osd(manager, args["osd"], job) else ""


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


def _verify_started(manager: CephManager, args: Mapping[str, str], job: Job) -> str:
    _raise_if_all_failed(manager.nodes[args["node"]], [f"ceph-osd@{args['osd']}"], job)
    return _verify_entry(manager, {"osd": args["osd"], "up": "1"}, job)


def _verify_up_on_disk(manager: CephManager, args: Mapping[str, str], job: Job) -> str:
    if any(osd.is_up and osd.node == args["node"] and args["disk"] in osd.devices for osd in manager.read(job).osds):
        return ""
    # Ceph learns an OSD's disk only when it starts. The OSD of a replaced disk may still link to the same name.
    node = manager.nodes[args["node"]]
    list_units = shell(load_compact_script("ceph", "osd_units.sh"), args["disk"], _OSD_ROOT).as_side_effect_free()
    _raise_if_all_failed(node, node.run(list_units, job).stdout.split(), job)
    return _("No running OSD uses this disk.")


PRECONDITIONS = {"osd.on_node": _check_on_node, "osd.safe_to_destroy": _wait_until_safe_to_destroy}
TASK_WAITERS = {"osd.safe_to_destroy": _wait_until_safe_to_destroy}
VERIFIERS = {
    "osd.has": _verify_entry,
    "osd.absent": _verify_absent,
    "osd.started": _verify_started,
    "osd.up_on_disk": _verify_up_on_disk,
}
