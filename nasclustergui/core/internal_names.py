"""The names in a volume that are not the users' files. The list is that of the nodes, in `nascluster_node/names.py`."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from nasclustergui.core.node_library import library_source

_NAMES: dict[str, Any] = {"__name__": "nascluster_node.names"}
exec(compile(library_source("names"), "nascluster_node.names", "exec"), _NAMES)

CLUSTER_LOCK: str = _NAMES["CLUSTER_LOCK"]
PROBES: str = _NAMES["PROBES"]
SNAPSHOTS: str = _NAMES["SNAPSHOTS"]
INTERNAL_NAMES: tuple[str, ...] = _NAMES["INTERNAL_NAMES"]
is_internal_name: Callable[[str], bool] = _NAMES["is_internal_name"]
