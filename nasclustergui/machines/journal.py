"""Read past events from a node's journal: boots, and starts and stops of glusterd, etcd and the heartbeat."""

import json
from typing import Any

from nasclustergui.core.command import Command, Query, Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _
from nasclustergui.machines.heartbeat.files import UNIT as HEARTBEAT

MAX_ENTRIES = 200  # a service in a restart loop writes many entries
UNITS = tuple(f"{name}.service" for name in ("glusterd", "etcd", HEARTBEAT))

# Stable systemd message IDs, see `journalctl --list-catalog`
STARTED = "39f53479d3a045ac8e11786248231fbf"
STOPPED = "9d1aaa27d60140bd96365438aad20286"
FAILED = "d9b373ed55a64feb8242e02dbe79a49c"
OUT_OF_MEMORY = "fe6faa94e7774663a0da52717891d8ef"
BOOT_FINISHED = "b07a249cd024414a82dd00cd181378ff"


def journal_events_query(node: str, hours: int) -> Query[tuple[Event, ...]]:
    """Return the query for the node's events in the last `hours` hours, newest first. It uses only indexed fields."""
    ids = (f"MESSAGE_ID={message_id}" for message_id in (STARTED, STOPPED, FAILED, OUT_OF_MEMORY))
    argv = (
        "journalctl",
        "-q",
        "--no-pager",
        "-r",
        "-o",
        "json",
        "--output-fields=MESSAGE_ID,UNIT",
        "-n",
        str(MAX_ENTRIES),
    )
    units = (f"UNIT={unit}" for unit in UNITS)
    command = Command((*argv, f"--since=-{hours}h", *ids, *units, "+", f"MESSAGE_ID={BOOT_FINISHED}"), timeout=20.0)
    return Query(command, lambda result: _parse_events(node, result))


def _parse_events(node: str, result: Result) -> tuple[Event, ...]:
    if result.status and not result.stdout:
        text = _("{node}: cannot read the journal").format(node=node)
        raise UnexpectedOutput(text, details=result.stderr[:2000])
    return tuple(event for line in result.stdout.splitlines() if (event := _parse_event(node, line)) is not None)


def _parse_event(node: str, line: str) -> Event | None:
    try:
        fields: dict[str, Any] = json.loads(line)
        at = int(fields["__REALTIME_TIMESTAMP"]) / 1e6
        message_id = fields["MESSAGE_ID"]
        unit = fields.get("UNIT", "")
    except KeyError, TypeError, ValueError, RecursionError:
        return None
    kinds = {
        STARTED: (Severity.INFO, _("{service} started on {node}")),
        STOPPED: (Severity.WARN, _("{service} stopped on {node}")),
        FAILED: (Severity.CRITICAL, _("{service} failed on {node}")),
        OUT_OF_MEMORY: (Severity.CRITICAL, _("{service} on {node} was killed by the kernel: out of memory")),
        BOOT_FINISHED: (Severity.INFO, _("{node} booted")),
    }
    if not isinstance(message_id, str) or message_id not in kinds or not isinstance(unit, str):
        return None
    severity, title = kinds[message_id]
    service = unit.removesuffix(".service")
    return Event(
        at=at,
        severity=severity,
        title=title.format(service=service, node=node),
        text=_("from the node's journal"),
        subject=node,
    )
