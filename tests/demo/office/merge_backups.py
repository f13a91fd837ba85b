"""Add the backup job of the shares' lab, which covers the failover volume, to the scenario's backup states."""

import json
from collections.abc import Iterator, Sequence
from typing import Any

from nasclustergui.recording.anonymize import word_replacer
from nasclustergui.recording.file import RecordedAnswer
from nasclustergui.recording.states import STATE_REQUEST
from nasclustergui.recording.text_transform import transform_values
from nasclustergui.subsystems.backup.subsystem import BACKUP

_SHARE_BACKUPS = "share backups"  # The source under which the demo keeps that lab's state, as part of the shares


def set_backup_state_aside(answer: RecordedAnswer) -> RecordedAnswer:
    return answer._replace(source=_SHARE_BACKUPS) if _is_backup_state(answer) else answer


def with_share_backups(answers: Sequence[RecordedAnswer]) -> Iterator[RecordedAnswer]:
    share_states = (json.loads(answer.body) for answer in answers if answer.source == _SHARE_BACKUPS)
    share_nodes = {node["name"]: node for state in share_states for node in state["nodes"]}
    for answer in answers:
        if _is_backup_state(answer):
            yield answer._replace(body=json.dumps(_merged_state(json.loads(answer.body), share_nodes)).encode())
        else:
            yield answer


def _is_backup_state(answer: RecordedAnswer) -> bool:
    return (answer.source, answer.request) == (BACKUP.id, STATE_REQUEST)


def _merged_state(state: dict[str, Any], share_nodes: dict[str, Any]) -> Any:
    """The nodes keep the UUIDs that they have in the scenario."""
    uuids = {share_nodes[node["name"]]["uuid"]: node["uuid"] for node in state["nodes"] if node["name"] in share_nodes}
    nodes = [_merged_node(node, share_nodes.get(node["name"], node)) for node in state["nodes"]]
    return transform_values(state | {"nodes": nodes}, word_replacer(uuids))


def _merged_node(node: dict[str, Any], share_node: dict[str, Any]) -> dict[str, Any]:
    merged = dict(share_node)
    for field in ("volumes", "active_timers", "brick_file_systems"):
        merged[field] = sorted({*node[field], *share_node[field]})
    for field in ("reports", "noted_jobs"):
        merged[field] = list({job["name"]: job for job in (*node[field], *share_node[field])}.values())
    return merged
