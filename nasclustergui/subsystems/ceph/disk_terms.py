"""Ceph's problems in terms of disks, nodes and copies, for a cluster whose Ceph carries only failover volumes.

Its administrator never chose Ceph, and need not know its vocabulary. The Ceph page keeps Ceph's own words.
"""

import re
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core.events import Action, Problem
from nasclustergui.core.failover_volumes import FAILOVER_COPIES
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.subsystems.ceph.model import CephState, Osd

_ADD_SPACE = "storage.add-space"


class Wording(NamedTuple):
    """Without an `action`, the problem keeps its own."""

    title: str
    text: str
    advice: str
    action: Action | None = None


def in_disk_terms(state: CephState, problem: Problem) -> Problem:
    wording = _wording(state, problem)
    if wording is None:
        return problem
    action = wording.action or problem.action
    return replace(problem, title=wording.title, text=wording.text, advice=(wording.advice,), action=action)


def _wording(state: CephState, problem: Problem) -> Wording | None:
    match problem.key.split("/")[1:]:
        case ["check", code]:
            return _check_wording(state, code)
        case ["unused-osds"]:
            return _offline_wording([osd for osd in state.osds if osd.is_unused])
        case ["blocked"] if not state.is_paused:
            return _blocked_wording(state)
        case ["rule", _rule, "shortfall"]:
            return Wording(
                _("Too few nodes have a disk for all copies"),
                _("Each of the {count} copies needs a node of its own.").format(count=FAILOVER_COPIES),
                _("Add a disk to a node that has none in use."),
                _add_space_action(),
            )
        case ["osd-contact", node, "silent"] if node:
            return Wording(
                _("A disk in {node} is not responding").format(node=node),
                _("Clients hang until Ceph turns to the other copies."),
                _("Check the node and the disk."),
            )
        case ["osd-contact", node, "cut"] if node:
            return Wording(
                _("Other nodes cannot reach a disk in {node}").format(node=node),
                _("Its service runs, but cannot exchange data. Clients hang meanwhile."),
                problem.advice[0],
            )
        case ["osd-contact", node, "workstation"] if node:
            title = _("This workstation cannot reach the disks in {node}").format(node=node)
            return Wording(title, problem.text, " ".join(problem.advice))
        case ["statistics"]:
            return Wording(_("The state of the copies is unknown"), problem.text, problem.advice[0])
        case ["images", _pool]:
            return Wording(_("Ceph cannot list the failover volumes"), problem.text, problem.advice[0])
    return None


def _check_wording(state: CephState, code: str) -> Wording | None:
    match code:
        case "OSD_DOWN" | "OSD_HOST_DOWN" | "OSD_RACK_DOWN" | "OSD_ROOT_DOWN":
            return _offline_wording([osd for osd in state.osds if osd.is_in and not osd.is_up])
        case "PG_DEGRADED":
            return Wording(_("Some copies are missing"), _progress_text(state), copies_advice(state))
        case "PG_AVAILABILITY" | "OBJECT_UNFOUND":
            return _blocked_wording(state)
        case "OSD_FULL" | "POOL_FULL" if not any("full_quota" in pool.flags for pool in state.pools):
            osds = _flagged(state, "full")
            title = ngettext("A disk in {nodes} is full", "Disks in {nodes} are full", len(osds))
            return _space_wording(title, osds, _("Nothing can be written to the failover volumes."))
        case "OSD_NEARFULL" | "OSD_BACKFILLFULL" | "POOL_NEARFULL" | "POOL_BACKFILLFULL":
            osds = _flagged(state, "nearfull", "backfillfull", "full")
            title = ngettext("A disk in {nodes} is nearly full", "Disks in {nodes} are nearly full", len(osds))
            return _space_wording(title, osds, _("All failover volumes stop as soon as one disk is full."))
        case "PG_BACKFILL_FULL" | "PG_RECOVERY_FULL":
            return Wording(
                _("Copies wait for room on a disk"),
                _("The disk that is to take them is too full. That can pass while data is being moved."),
                _("If it lasts, add space."),
                _add_space_action(),
            )
        case "SLOW_OPS" | "BLUESTORE_SLOW_OP_ALERT" | "OSD_SLOW_PING_TIME_BACK" | "OSD_SLOW_PING_TIME_FRONT":
            return Wording(
                _with_nodes(_("A disk or the network is slow"), _mentioned(state, code)),
                _("Requests take unusually long, and clients may stall."),
                _("This can pass while copies are being moved. Otherwise, check the disk and the network."),
            )
        case "PG_DAMAGED" | "OSD_SCRUB_ERRORS":
            return Wording(
                _("Some copies are damaged"),
                _("Some copies are damaged or differ from each other, often because a disk is failing."),
                _("Check the disks on the Storage page, and replace one that is failing."),
            )
        case "OSD_TOO_MANY_REPAIRS" | "DEVICE_HEALTH" | "DEVICE_HEALTH_IN_USE":
            title = _with_nodes(_("A disk is likely to fail soon"), _mentioned(state, code))
            advice = _("Check the disks on the Storage page, and replace one that is failing.")
            return Wording(title, _("Ceph has had to repair what it read from it, or predicts its failure."), advice)
        case "PG_NOT_SCRUBBED" | "PG_NOT_DEEP_SCRUBBED":
            return Wording(
                _("The check of the copies is overdue"),
                _("Damage could go unnoticed. Ceph postpones the check while copies are missing or being moved."),
                _("Ceph catches up by itself once all copies are complete."),
            )
        case "OSDMAP_FLAGS" | "OSD_FLAGS" if not state.is_paused:
            title = _("Some of Ceph's work is suspended")
            flags = ", ".join(sorted(state.flags)) if code == "OSDMAP_FLAGS" else ""
            return Wording(
                f"{title} ({flags})" if flags else _with_nodes(title, _mentioned(state, code)),
                _("Flags suspend parts of Ceph's normal operation, usually for maintenance."),
                _("Clear the flags when the maintenance is over."),
            )
        case "RECENT_CRASH" if osds := _mentioned(state, code):
            return Wording(
                _with_nodes(_("The service of a disk has crashed"), osds),
                _("That often happens when a disk fails."),
                _("Review the reports with “ceph crash ls-new”, then archive them."),
            )
    return None


def _add_space_action() -> Action:
    return Action(_ADD_SPACE, subject="", label=_("Add space…"))


def _nodes_of(osds: Iterable[Osd]) -> str:
    return summarize_names(sorted({osd.node or osd.host for osd in osds} - {""})) or "Ceph"


def _with_nodes(title: str, osds: Sequence[Osd]) -> str:
    return f"{title} ({_nodes_of(osds)})" if osds else title


def _flagged(state: CephState, *flags: str) -> list[Osd]:
    return [osd for osd in state.osds if not osd.flags.isdisjoint(flags)]


def _mentioned(state: CephState, code: str) -> list[Osd]:
    text = " ".join(line for check in state.checks if check.code == code for line in (check.summary, *check.details))
    names = set(re.findall(r"osd\.\d+", text))
    return [osd for osd in state.osds if osd.name in names]


def _space_wording(title: str, osds: Sequence[Osd], text: str) -> Wording:
    return Wording(title.format(nodes=_nodes_of(osds)), text, add_space_advice(), _add_space_action())


def add_space_advice() -> str:
    return _("Add disks with “Add space…” on the Storage page.")


def _offline_wording(osds: Sequence[Osd]) -> Wording | None:
    if not osds:
        return None
    title = ngettext("A disk in {nodes} is offline", "Disks in {nodes} are offline", len(osds))
    return Wording(
        title.format(nodes=_nodes_of(osds)),
        _("The copies there are unavailable. No fault of the disk itself has been found."),
        _("If the node is running, start the disk's service. If that stops again, replace the disk."),
        Action("ceph.osds.restart", subject=str(osds[0].id), label=_("Start its service…")),
    )


def _blocked_wording(state: CephState) -> Wording:
    return Wording(
        _("Too few copies are online for the failover volumes"),
        _("Some data can be neither read nor written. Clients that need it hang."),
        copies_advice(state),
    )


def _progress_text(state: CephState) -> str:
    if any(groups.is_recovering and groups.is_active for groups in state.placement_groups):
        return _("They are being rebuilt.")
    return _("That data may not survive the failure of another disk.")


def copies_advice(state: CephState) -> str:
    """Return what makes the copies complete again."""
    if down := [osd for osd in state.osds if not osd.is_up]:
        return _("Bring the disks of {nodes} back online, or replace them.").format(nodes=_nodes_of(down))
    if flags := sorted(state.flags & {"norecover", "nobackfill"}):
        return _("Clear the flag “{flag}”, which suspends the recovery.").format(flag=flags[0])
    if any(groups.is_recovering for groups in state.placement_groups):
        return _("Until the copies are complete, do not reboot a node.")
    return _("No disk is offline. Check the network between the nodes.")
