"""Parse the kernel's messages about a resource."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import replace

from nasclustergui.subsystems.drbd.model import KernelHistory, Replica, Verification, VerificationOutcome

SECTOR_BYTES = 512
_REFUSAL = re.compile(r"The peer's disk size is too small.*|incompatible .*")
_DIFFERING_RANGE = re.compile(r"Out of sync: start=(\d+), size=(\d+)")
_LINE = re.compile(
    r"\[ *(?P<uptime>\d+\.\d+)\].*? "
    r"(?:block drbd(?P<minor>\d+)|drbd (?P<resource>[^\s/:]+)(?:/(?P<volume>\d+))?)"
)


def parse_history(resource: str, replica: Replica, lines: Iterable[str], booted_at: float) -> KernelHistory:
    volumes_by_minor = {str(volume.minor): volume.number for volume in replica.volumes}
    history = KernelHistory()
    volume_logs = defaultdict(list)
    for line in lines:
        match = _LINE.match(line)
        if match is None or (match["resource"] != resource and match["minor"] not in volumes_by_minor):
            continue
        logged_at = booted_at + float(match["uptime"])
        history = _apply_connection_message(history, line, logged_at)
        if match["minor"] or match["volume"]:
            volume = volumes_by_minor[match["minor"]] if match["minor"] else int(match["volume"])
            volume_logs[volume].append((logged_at, line))
    verifications = (_last_verification(volume, log) for volume, log in sorted(volume_logs.items()))
    return replace(history, verifications=tuple(filter(None, verifications)))


def _apply_connection_message(history: KernelHistory, line: str, logged_at: float) -> KernelHistory:
    if "role( Secondary -> Primary )" in line:
        return replace(history, promoted_at=logged_at)
    if "role( Primary -> Secondary )" in line:
        return replace(history, demoted_at=logged_at)
    if "Handshake successful" in line:
        return replace(history, authentication_failed=False, split_brain=False, handshake_error="")
    if "Authentication of peer failed" in line:
        return replace(history, authentication_failed=True)
    if "Split-Brain detected but unresolved" in line:
        return replace(history, split_brain=True)
    if refusal := _REFUSAL.search(line):
        return replace(history, handshake_error=refusal[0])
    return history


def _last_verification(volume: int, log: Iterable[tuple[float, str]]) -> Verification | None:
    """Return the last verification in the messages about one volume."""
    last = None
    for logged_at, line in log:
        current = last or Verification(volume, VerificationOutcome.RUNNING, logged_at)
        if "Attaching -> Inconsistent" in line:  # A new disk, or a new resource with the same minor number
            last = None
        elif "-> Verify" in line:
            last = replace(current, outcome=VerificationOutcome.RUNNING, at=logged_at)
        elif re.search(r"Online verify +done", line):
            last = replace(current, outcome=VerificationOutcome.COMPLETE, at=logged_at)
        elif "Online Verify reached sector" in line:  # It follows "done" if a stop sector was set.
            is_stopped = current.outcome is VerificationOutcome.COMPLETE
            outcome = VerificationOutcome.STOPPED if is_stopped else VerificationOutcome.INTERRUPTED
            last = replace(current, outcome=outcome, at=logged_at)
        elif "Online verify found" in line:
            last = replace(current, has_differences=True)
        elif found := _DIFFERING_RANGE.search(line):
            differing_range = (int(found[1]) * SECTOR_BYTES, int(found[2]) * SECTOR_BYTES)
            ranges = tuple(sorted({*current.differing_ranges, differing_range}))
            last = replace(current, has_differences=True, differing_ranges=ranges)
        elif last and "Resync done" in line:
            last = replace(last, has_differences=False, differing_ranges=())
    return last
