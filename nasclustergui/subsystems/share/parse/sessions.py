"""Parse `smbstatus --json --byterange`."""

import json
from collections import Counter, defaultdict
from collections.abc import Mapping
from datetime import datetime
from typing import Any

from nasclustergui.subsystems.share.model.sessions import OpenFile, SmbSession
from nasclustergui.subsystems.share.parse.lock_tables import Process, parse_lock_tables
from nasclustergui.subsystems.share.reserved import PROBE_ACCOUNT

Entry = Mapping[str, Any]


def parse_sessions(text: str, node_names: Mapping[int, str], queried_node: str) -> tuple[SmbSession, ...]:
    """Return the sessions. `node_names` maps CTDB's node numbers; without CTDB, all are on the queried node."""
    data = json.loads(text[text.index("{") :])
    connections: dict[str, list[Entry]] = defaultdict(list)
    for connection in data.get("tcons", {}).values():
        connections[connection["session_id"]].append(connection)
    files = parse_lock_tables(data["lock_tables"]) if "lock_tables" in data else _files_by_process(data)
    sessions = []
    for session_id, entry in data["sessions"].items():
        if entry["username"] == PROBE_ACCOUNT or _is_logging_in(entry):
            continue
        number, process = _process(entry)
        own = connections[session_id]
        times = filter(None, (_timestamp(connection.get("connected_at")) for connection in own))
        session = SmbSession(
            id=session_id,
            node=node_names.get(number, queried_node),
            pid=process,
            user=entry["username"],
            client=entry["remote_machine"],
            protocol=entry["session_dialect"],
            is_encrypted=entry["encryption"]["degree"] == "full",
            connected_at=min(times, default=None),
            shares=tuple(sorted({connection["service"] for connection in own} - {"IPC$"})),
            files=tuple(sorted(files[number, process], key=lambda file: (file.name, file.id))),
        )
        sessions.append(session)
    return tuple(sorted(sessions, key=lambda session: (session.node, session.user, session.id)))


def _is_logging_in(session: Entry) -> bool:
    return session.get("uid") in (-1, 2**32 - 1) and session["username"] != "(anonymous)"


def _files_by_process(data: Entry) -> dict[Process, list[OpenFile]]:
    """Group the handles by process, because smbstatus does not name their sessions."""
    locks = Counter(
        (file["fileid"]["inode"], _process(lock))
        for file in data.get("byte_range_locks", {}).values()
        for lock in file["locks"]
    )
    files: dict[Process, list[OpenFile]] = defaultdict(list)
    for file in data.get("open_files", {}).values():
        for handle in file["opens"].values():
            open_file = OpenFile(
                id=str(handle["share_file_id"]),
                name=file["filename"],
                share_path=file["service_path"],
                is_writing=handle["access_mask"]["WRITE_DATA"] or handle["access_mask"]["APPEND_DATA"],
                is_exclusive=not (handle["sharemode"]["READ"] or handle["sharemode"]["WRITE"]),
                denies_writing=not handle["sharemode"]["WRITE"],
                oplock=handle["caching"]["text"],
                lock_count=locks[file["fileid"]["inode"], _process(handle)],
                opened_at=_timestamp(handle.get("opened_at")),
            )
            files[_process(handle)].append(open_file)
    return files


def _process(entry: Entry) -> Process:
    return int(entry["server_id"]["vnn"]), int(entry["server_id"]["pid"])


def _timestamp(text: str | None) -> float | None:
    try:
        return datetime.fromisoformat(text or "").timestamp()
    except ValueError:
        return None
