"""Parse the kernel's messages about a resource."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.subsystems.drbd.model import Handshake, KernelHistory, Replica, Verification, VerificationOutcome

SECTOR_BYTES = 512
_REFUSAL = re.compile(r"The peer's (?:disk|device) size is too small.*|incompatible .*")
_DIFFERING_RANGE = re.compile(r"Out of sync: start=(\d+), size=(\d+)")
_LINE = re.compile(
    r"\[ *(?P<uptime>\d+\.\d+)\].*? "
    r"(?:block drbd(?P<minor>\d+)|drbd (?P<resource>[^\s/:]+)(?:/(?P<volume>\d+) drbd\d+)?)"
    r"(?: (?P<connection>\S+?): )?"
)


class _LogMessage(NamedTuple):
    """A line about a resource. Only DRBD 9 names the connection."""

    logged_at: float
    line: str
    volume: int | None
    connection_name: str


def with_history(resource: str, replica: Replica, lines: Iterable[str], booted_at: float) -> Replica:
    """Return the replica with what the kernel log says about it and about each of its connections."""
    messages = list(_parse_messages(resource, replica, lines, booted_at))
    handshake = _last_handshake(messages)
    history = KernelHistory(
        promoted_at=_last_time(messages, "role( Secondary -> Primary )"),
        demoted_at=_last_time(messages, "role( Primary -> Secondary )"),
        authentication_failed=handshake.authentication_failed,
        split_brain=handshake.split_brain,
        handshake_error=handshake.error,
        verifications=tuple(_last_verifications(replica, messages)),
    )
    peers = tuple(
        replace(peer, last_handshake=_last_handshake(_about_connection(messages, peer.connection_name)))
        for peer in replica.peers
    )
    return replace(replica, kernel_log_history=history, peers=peers)


def _parse_messages(resource: str, replica: Replica, lines: Iterable[str], booted_at: float) -> Iterator[_LogMessage]:
    volumes_by_minor = {str(volume.minor): volume.number for volume in replica.volumes}
    for line in lines:
        match = _LINE.match(line)
        if match and (match["resource"] == resource or match["minor"] in volumes_by_minor):
            volume = int(match["volume"]) if match["volume"] else volumes_by_minor.get(match["minor"])
            yield _LogMessage(booted_at + float(match["uptime"]), line, volume, match["connection"] or "")


def _about_connection(messages: Iterable[_LogMessage], name: str) -> list[_LogMessage]:
    return [message for message in messages if message.connection_name in ("", name)]


def _last_time(messages: Sequence[_LogMessage], text: str) -> float | None:
    return next((message.logged_at for message in reversed(messages) if text in message.line), None)


def _last_handshake(messages: Iterable[_LogMessage]) -> Handshake:
    handshake = Handshake()
    for message in messages:
        if re.search(r"Handshake (to peer \d+ )?successful", message.line):
            handshake = Handshake()
        elif "Authentication of peer failed" in message.line:
            handshake = replace(handshake, authentication_failed=True)
        elif re.search("Split-Brain detected (during attach )?but unresolved", message.line):
            handshake = replace(handshake, split_brain=True)
        elif refusal := _REFUSAL.search(message.line):
            handshake = replace(handshake, error=refusal[0])
    return handshake


def _last_verifications(replica: Replica, messages: Sequence[_LogMessage]) -> Iterator[Verification]:
    """Yield the last verification of each volume over each connection."""
    names = {message.connection_name for message in messages} & {peer.connection_name for peer in replica.peers}
    for name in sorted(names) or [""]:
        relevant = _about_connection(messages, name)
        for volume in replica.volumes:
            log = ((message.logged_at, message.line) for message in relevant if message.volume == volume.number)
            if verification := _last_verification(volume.number, log):
                yield replace(verification, connection_name=name)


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
            outcome = VerificationOutcome.SKIPPED_BLOCKS if "blocks skipped" in line else VerificationOutcome.COMPLETE
            last = replace(current, outcome=outcome, at=logged_at)
        elif "Online Verify reached sector" in line:  # It follows "done" if a stop sector was set.
            is_stopped = current.outcome in (VerificationOutcome.COMPLETE, VerificationOutcome.SKIPPED_BLOCKS)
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
