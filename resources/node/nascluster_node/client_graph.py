"""Whether a GlusterFS client sees all files. It hides those of a lost brick without any error."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path

_BRICK_FAULT = re.compile(
    r"disconnected from|not connected|Input/output error|Structure needs cleaning"
    r"|readdirp?_cbk(?!.*(No such file|Stale file))"  # A directory may be deleted while it is listed.
)
_LISTING_FAULT = re.compile(r"Failing (READDIR|OPENDIR)|no subvolumes up|Client-quorum is not met")
_LOG_ORIGIN = re.compile(r"\] \d+-(\S+): ")


@dataclass(frozen=True)
class Translator:
    kind: str
    children: tuple[str, ...]
    state: dict[str, str]


class ClientGraph:
    """The translators of a mount, by name."""

    def __init__(self, translators: dict[str, Translator]) -> None:
        self._translators = translators
        bricks = {name for name, translator in translators.items() if translator.kind == "protocol/client"}
        self.connected = {name for name in bricks if translators[name].state.get("connected") == "1"}
        self.disconnected = bricks - self.connected

    @property
    def is_complete(self) -> bool:
        return bool(self.connected) and all(map(self._has_enough_bricks, self._translators.values()))

    def _has_enough_bricks(self, translator: Translator) -> bool:
        lost = len(self.disconnected.intersection(translator.children))
        if translator.kind == "cluster/replicate":
            return 2 * lost <= len(translator.children) and translator.state.get("up") != "0"
        if translator.kind == "cluster/disperse":
            return lost <= int(translator.state.get("redundancy", 0))
        return lost == 0


def read_graph(mount_point: Path) -> ClientGraph:
    graph = (mount_point / ".meta/graphs/active").resolve()
    translators = {}
    for name, translator in _read_layout(graph).items():
        has_state = translator.kind != "cluster/distribute"
        dump = (graph / name / "private").read_text("utf-8", "replace") if has_state else ""
        translators[name] = replace(translator, state=dict(re.findall(r"^(\S+) = (.*)$", dump, re.MULTILINE)))
    return ClientGraph(translators)


@cache
def _read_layout(graph: Path) -> dict[str, Translator]:
    """Return the translators without their state. After a change of the layout, another graph is active."""
    translators = {}
    for directory in graph.iterdir():
        # The client of the .snaps directory serves no files of the volume.
        if not re.search(r"-(client-\d+|ta-\d+|replicate-\d+|disperse-\d+|dht)$", directory.name):
            continue
        kind = (directory / "type").read_text("utf-8").strip()
        children = tuple(link.readlink().name for link in (directory / "subvolumes").iterdir())
        translators[directory.name] = Translator(kind, children, state={})
    return translators


def find_fault(log: Iterable[str], bricks: Collection[str]) -> str | None:
    """Return the first line of a client's log after which a directory listing may have been cut short.

    The loss of one replica counts too, because a listing cannot continue on another.
    """
    for line in log:
        origin = _LOG_ORIGIN.search(line)
        if _LISTING_FAULT.search(line) or (origin and origin[1] in bricks and _BRICK_FAULT.search(line)):
            return line
    return None
