"""Search the change log on all nodes. Each filters its own entries and its copies of the others'."""

import json
from collections.abc import Iterator, Mapping
from dataclasses import asdict, replace
from functools import partial
from typing import NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.core.codec import from_json_data
from nasclustergui.core.command import check_result
from nasclustergui.core.errors import NasError, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.programs.catalog import CHANGE_COLLECTOR
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.recording.playback_nodes import PlaybackNodes
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.share.changes.recording import replay_changes
from nasclustergui.subsystems.share.model.changes import RETENTION_DAYS, Change, ChangeList, ChangeQuery
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.samba.change_log_steps import collector_command


class _NodeAnswer(NamedTuple):
    origin: str
    found: ChangeList


def read_changes(nodes: Nodes, state: ShareState, share: SmbShare, query: ChangeQuery, job: Job) -> ChangeList:
    """Raises NasError if no node can be read, or Cancelled."""
    query = replace(query, path=query.path.replace("\\", "/").strip("/"))
    if isinstance(nodes, PlaybackNodes):
        return replay_changes(nodes.playback, share.name, query)
    tasks = {name: partial(_read_node, nodes, name, share, query) for name in _possible_servers(state)}
    outcomes = gather_outcomes(tasks, job)
    failures = {name: outcome for name, outcome in outcomes.items() if isinstance(outcome, NasError)}
    answers = {name: outcome for name, outcome in outcomes.items() if isinstance(outcome, _NodeAnswer)}
    parts = [answer.found for answer in answers.values()]
    if failures and not parts:
        raise next(iter(failures.values()))
    bypassed = (node.name for node in state.clustered_nodes if node.change_collector.is_bypassed)
    errors = {name: _("smbd on {node} does not write to the change log.").format(node=name) for name in bypassed}
    changes = sorted(_distinct_changes(answers), key=lambda c: (c.at, c.id), reverse=True)
    return ChangeList(
        changes=tuple(changes[: query.limit]),
        has_more=len(changes) > query.limit or any(part.has_more for part in parts),
        errors=errors | {name: str(error) for name, error in failures.items()},
        begins_at={name: at for part in parts for name, at in part.begins_at.items()},
    )


def _distinct_changes(answers: Mapping[str, _NodeAnswer]) -> Iterator[Change]:
    """Copies count only if their origin has not answered. One node's copy may lag behind another's."""
    for name, (origin, found) in answers.items():
        yield from (replace(change, node=name) for change in found.changes if change.origin == origin)
    origins = {change.origin for answer in answers.values() for change in answer.found.changes}
    for origin in origins - {answer.origin for answer in answers.values()}:
        versions = ([each for each in answer.found.changes if each.origin == origin] for answer in answers.values())
        yield from max(versions, key=lambda changes: (max((change.id for change in changes), default=0), len(changes)))


def _possible_servers(state: ShareState) -> list[str]:
    """Without CTDB's list, any node that cannot be read may be a member."""
    if state.ctdb:
        others = [member.node for member in state.ctdb.members]
    else:
        others = [node.name for node in state.nodes if node.error]
    return list(dict.fromkeys((*(node.name for node in state.clustered_nodes), *others)))


def _read_node(nodes: Nodes, name: str, share: SmbShare, query: ChangeQuery, job: Job) -> _NodeAnswer:
    if name not in nodes:
        raise NotFound(_("The CTDB member {node} is not in the profile.").format(node=name))
    command = collector_command("search", json.dumps({"share": share.name, **asdict(query)}))
    result = nodes[name].run(replace(command, include_in_recording=False), job)
    if result.status and f"open file '{CHANGE_COLLECTOR.main_file}'" in result.stderr:
        raise NotFound(_("The change log is not set up on {node}.").format(node=name), hint=_("Run “cluster upgrade”."))
    check_result(name, command, result)
    try:
        data = json.loads(result.stdout)
        changes = tuple(from_json_data(Change, {"node": name, **change}) for change in data["changes"])
        is_recent = data["begins_at"] > max(query.since, wall_time() - RETENTION_DAYS * 86400)
        found = ChangeList(changes, data["has_more"], begins_at={name: data["begins_at"]} if is_recent else {})
        return _NodeAnswer(data.get("origin", ""), found)
    except (ValueError, LookupError, TypeError) as error:
        raise unexpected_output_error(name, result) from error
