"""Create a recording of a large cluster by duplicating the nodes and volumes of a small one."""

import json
import re
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any

from nasclustergui.core.profile import Profile
from nasclustergui.local.profile_toml import format_profile, parse_profile
from nasclustergui.recording.anonymize import word_replacer
from nasclustergui.recording.etcd_recorder import ETCD_SOURCE
from nasclustergui.recording.file import RecordedAnswer, RecordingFile, StreamEntry
from nasclustergui.recording.states import STATE_REQUEST
from nasclustergui.recording.text_transform import TextTransform, transform_body, transform_values

GLUSTER = "gluster"
_UUID = re.compile(r"\b[0-9a-f]{4}(?=[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b)")


def multiply(source: Path, target: Path, copies: int, seconds: float = 60.0) -> None:
    """Write the last `seconds` of a recording with `copies` times as many nodes, bricks and volumes.

    Services other than GlusterFS are not duplicated.
    """
    with closing(RecordingFile(source)) as small:
        last = small.time_span()[1]
        first = last - seconds
        profile = parse_profile(str(small.metadata["profile"]), str(source))
        changes = [_renamer(profile, _volumes(small, last), n) for n in range(copies)]
        nodes = tuple(
            replace(node, name=change(node.name), host=change(node.host))
            for change in changes
            for node in profile.nodes
        )
        about = {**small.metadata, "profile": format_profile(replace(profile, nodes=nodes)), "span": (first, last)}
        with closing(RecordingFile.create(target, about)) as large:
            for said in small.answers_between(first, last):
                large.add(_answers(said, profile, changes), {})
            for name in small.stream_names():
                pieces = list(small.read_stream(name, 0.0 if name == ETCD_SOURCE else first, last))
                kind, _blank, node = name.partition(" ")
                for change in changes if node else changes[:1]:
                    large.add((), {f"{kind} {change(node)}".strip(): [_piece(piece, change) for piece in pieces]})


def _renamer(profile: Profile, volumes: list[str], n: int) -> TextTransform:
    """Return the function that renames the original's names to those of copy `n`."""
    if n == 0:
        return lambda text: text
    count = len(profile.nodes)
    table = {f"{volume}": f"{volume}-{n + 1}" for volume in volumes}
    for number, node in enumerate(profile.nodes, 1 + n * count):
        network, _dot, last = node.host.rpartition(".")
        table |= {node.name: f"nas{number}", node.host: f"{network.rpartition('.')[0]}.{100 + n}.{last}"}
    names = word_replacer(table)
    return lambda text: _UUID.sub(f"{n:04x}", names(text))


def _volumes(small: RecordingFile, last: float) -> list[str]:
    said = small.answer_at(GLUSTER, STATE_REQUEST, last)
    return [volume["name"] for volume in json.loads(said.body)["volumes"]] if said is not None else []


def _answers(said: RecordedAnswer, profile: Profile, changes: list[TextTransform]) -> list[RecordedAnswer]:
    if profile.node(said.source) is not None:
        return [
            said._replace(
                source=change(said.source), request=change(said.request), body=transform_body(said.body, change)
            )
            for change in changes
        ]
    if (said.source, said.request) != (GLUSTER, STATE_REQUEST):
        return [said]
    state = json.loads(said.body)
    return [
        said._replace(body=json.dumps(_merge_states([transform_values(state, change) for change in changes])).encode())
    ]


def _merge_states(states: list[Any]) -> Any:
    """Merge the states: concatenate lists, merge mappings, and take the first of anything else."""
    first = states[0]
    if isinstance(first, list):
        return [one for state in states for one in state]
    if isinstance(first, dict):
        return {
            name: _merge_states([state[name] for state in states if name in state])
            for state in states
            for name in state
        }
    return first


def _piece(piece: StreamEntry, change: TextTransform) -> StreamEntry:
    return piece._replace(data=transform_body(piece.data, change))
