"""The command `gluster volume heal NAME [full | info [summary] | diagnose]`."""

import time
from argparse import Namespace
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_result, print_table
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.text import printable
from nasclustergui.core.units import DASH, format_count, format_duration, format_size
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.cli.pool import read_pool_and_volume, require_volume, run_query
from nasclustergui.subsystems.gluster.commands.heal import BrickHealInfo, parse_heal_info
from nasclustergui.subsystems.gluster.heal.diagnosis import diagnose_heal, is_converging
from nasclustergui.subsystems.gluster.heal.findings import HealCause, HealFinding
from nasclustergui.subsystems.gluster.heal.history import HealHistory
from nasclustergui.subsystems.gluster.heal.model import EntryState, HealEntryList, HealProbeResult, heal_roles
from nasclustergui.subsystems.gluster.heal.plans import require_redundancy
from nasclustergui.subsystems.gluster.heal.read import read_entries, read_probe
from nasclustergui.subsystems.gluster.heal.text import entry_kind_label, entry_state_label, role_label
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, has_redundancy
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.volumes.plans import plan_heal

POLL_INTERVAL = 2.0  # seconds between readings while monitoring the backlog
INCONCLUSIVE_CAUSES = frozenset({HealCause.HEALING, HealCause.UNKNOWN})  # causes that a single reading can't confirm


def run(session: Session, options: Namespace) -> Exit:
    form = " ".join(options.form)
    if form not in ("", "full", "info", "info summary", "diagnose"):
        text = _("The volume name can only be followed by “full”, “info”, “info summary” or “diagnose”.")
        raise InvalidInput(text, field="form")
    state, volume = read_pool_and_volume(session, options)
    if form in ("", "full"):
        plan = plan_heal(volume, state, session.profile.name, full=options.full or form == "full")
        return run_plan_command(session, plan, options)
    if form == "diagnose":
        return _run_diagnosis(session, volume, state, options)
    require_redundancy(volume)
    return (_print_entries if form == "info" else _print_summary)(session, volume, options)


def _print_entries(session: Session, volume: Volume, options: Namespace) -> Exit:
    listed = run_query(session, read_entries, volume)
    if options.json:
        print_json(_entries_json(volume, listed))
        return Exit.OK
    for entry in listed.entries:
        mark = "" if entry.state is EntryState.PENDING else f"  [{entry_state_label(entry.state)}]"
        print_line(f"{printable(entry.name)}{mark}  {entry_kind_label(entry.kind)}  {', '.join(entry.bricks)}")
    for brick, n in listed.counts_by_brick.items():
        if n is None:
            print_stderr(
                _("No information from {brick}: {reason}").format(
                    brick=brick, reason=listed.brick_errors.get(brick, "") or DASH
                )
            )
    text = ngettext("{n} entry, listed in {time}", "{n} entries, listed in {time}", len(listed.entries))
    print_stderr(text.format(n=format_count(len(listed.entries)), time=format_duration(listed.read_duration_seconds)))
    return Exit.OK


def _entries_json(volume: Volume, listed: HealEntryList) -> dict[str, Any]:
    """Return the entries as JSON data.

    `path` is null if only the GFID is known. Non-UTF-8 bytes are surrogate escapes.
    """
    reasons = listed.brick_errors
    return {
        "volume": volume.name,
        "read_at": listed.read_at,
        "seconds": round(listed.read_duration_seconds, 2),
        "marked": listed.has_entry_states,
        "bricks": [
            {"brick": b, "entries": n, "error": reasons.get(b) or None} for b, n in listed.counts_by_brick.items()
        ],
        "entries": [
            {"path": entry.name if entry.path_known else None, "gfid": entry.gfid or None, "set": entry.set_number}
            | pick_by_json_names(entry, "state kind size bricks")
            for entry in listed.entries
        ],
    }


def _print_summary(session: Session, volume: Volume, options: Namespace) -> Exit:
    command = commands.volume_heal_info(volume.name, "summary")
    bricks: tuple[BrickHealInfo, ...] = run_query(session, Pool.query, command, parse_heal_info)
    data = [pick_by_json_names(brick, "brick connected entries pending split_brain healing") for brick in bricks]
    headers = (_("Brick"), _("Connected"), _("Entries"), _("Waiting"), _("Split-brain"), _("Healing"))
    yes_no = {True: _("yes"), False: _("no")}
    rows = [
        (
            brick.brick,
            yes_no[brick.connected],
            format_count(brick.entry_count),
            format_count(brick.pending_count),
            format_count(brick.split_brain_count),
            format_count(brick.healing_count),
        )
        for brick in bricks
    ]
    return print_result(options, {"volume": volume.name, "bricks": data}, [headers, *rows])


def _run_diagnosis(session: Session, volume: Volume, state: GlusterState, options: Namespace) -> Exit:
    """Diagnose the heal. The exit status is 0 if the backlog is empty or shrinking, otherwise 1."""
    history = HealHistory()
    history.record(state)
    probe = run_query(session, read_probe, volume) if has_redundancy(volume) else None
    findings = diagnose_heal(volume, state, history.for_volume(volume), probe=probe)
    if volume.heal_pending and options.watch > 0 and {finding.cause for finding in findings} <= INCONCLUSIVE_CAUSES:
        text = _("No obvious cause found; monitoring the backlog for {time} …")
        print_stderr(text.format(time=format_duration(round(options.watch))))
        state = run_query(session, _monitor_backlog, history, options.watch)
        volume = require_volume(state, options.name)
        earlier = probe
        probe = run_query(session, read_probe, volume)
        findings = diagnose_heal(volume, state, history.for_volume(volume), probe=probe, previous_probe=earlier)
    if options.json:
        print_json(_diagnosis_json(volume, findings, probe))
    else:
        _print_findings(volume, findings, probe)
    return Exit.OK if is_converging(findings) else Exit.FAILED


def _monitor_backlog(pool: Pool, history: HealHistory, seconds: float, job: Job) -> GlusterState:
    deadline = time.monotonic() + seconds
    while True:
        job.sleep(POLL_INTERVAL)
        state = pool.read_full_state(job)
        history.record(state)
        if time.monotonic() >= deadline:
            return state


def _diagnosis_json(volume: Volume, findings: tuple[HealFinding, ...], probe: HealProbeResult | None) -> dict[str, Any]:
    return {
        "volume": volume.name,
        "heal_pending": volume.heal_pending,
        "converging": is_converging(findings),
        "findings": [{"cause": finding.cause, **finding_json(finding), "todo": finding.advice} for finding in findings],
        "bricks": [
            {"brick": role.brick.name, "online": role.brick.online, "role": role.role}
            | {"entries": role.brick.heal_pending, "lacks": role.missing_entries, "blamed_by": role.blamed_by}
            for role in heal_roles(volume, probe.facts_by_brick if probe else None)
        ],
        "unread_nodes": dict(probe.node_errors) if probe else {},
    }


def finding_json(finding: Any) -> dict[str, Any]:
    """Return a heal or rebalance finding as JSON data."""
    return {"severity": finding.severity.name.lower(), **pick_by_json_names(finding, "title text")}


def _print_findings(volume: Volume, findings: tuple[HealFinding, ...], probe: HealProbeResult | None) -> None:
    for finding in findings:
        print_line(f"{finding.severity.name.lower()}: {finding.title}")
        if finding.text:
            print_line(f"  {finding.text}")
        for advice in finding.advice:
            print_line(f"  - {advice}")
    if has_redundancy(volume):
        print_line()
        rows = [
            (
                entry.brick.name,
                role_label(entry.role),
                format_count(entry.brick.heal_pending),
                format_size(entry.brick.free),
            )
            for entry in heal_roles(volume, probe.facts_by_brick if probe else None)
        ]
        print_table([(_("Brick"), _("Role"), _("Listed entries"), _("Free")), *rows])
    for node, reason in (probe.node_errors if probe else {}).items():
        print_stderr(_("Could not query {node}: {reason}").format(node=node, reason=reason))
