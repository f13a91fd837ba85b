"""Generate an example value for any annotated type, up to a complete cluster state."""

import collections.abc as abc
import dataclasses
import inspect
import sys
import types
import typing
from annotationlib import Format, get_annotations
from enum import Enum
from functools import cache
from pathlib import Path
from random import Random
from typing import Any
from unittest.mock import Mock

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.plan import Plan, Step
from nasclustergui.remote.etcd.leases import LeaseKeeper
from nasclustergui.subsystems.gluster.model import GlusterState, TaskKind, TaskState, Volume, VolumeStatus, VolumeType
from tests.recorded import pools

PACKAGE = "nasclustergui"
NAME = "web"  # used for every string so that references match; no response field has this name
KEYS = (NAME, "node1", "node2")
BRICK = f"node1:/bricks/d1/{NAME}0"
FIXED_VALUES: dict[str, Any] = {  # fields whose contents the application interprets
    "CorruptedFile.brick": BRICK,
    "BrickDiagnosis.brick": BRICK,
    "DirectoryQuota.path": f"/{NAME}",
    "Peer.hostnames": (NAME,),  # there is always at least one
    "AccessListing.rows": [],  # Random cells could not be painted.
    "Permission.kind": "read",
    "GeoPrerequisites.gsyncd_error": "",
}
FILL_PROBABILITY = 0.8  # the probability that a collection is not empty


class Examples:
    """Generates values deterministically from a seed."""

    def __init__(self, seed: int) -> None:
        self._random = Random(seed)
        self._plain: dict[Any, Any] = {
            **dict.fromkeys((str, Any, object), lambda: NAME),
            type(None): lambda: None,
            bytes: lambda: self._random.choice((NAME.encode(), b"\xff")),
            bool: lambda: self._random.random() < 0.5,
            int: lambda: self._random.randrange(4),
            float: lambda: self._random.choice((0.0, 1.0, 2.0)),
            Path: lambda: Path("/", NAME),
            Secret: lambda: Secret(NAME),
            Plan: lambda: Plan(NAME, NAME, (Step(NAME, "node1", Command((NAME,)), "nodes"),)),
            GlusterState: self._pool,
            LeaseKeeper: lambda: Mock(id=7, lost=True),
        }

    def of(self, kind: Any) -> Any:
        """Return a value of this type, or a mock if it is not plain data."""
        if kind in self._plain:
            return self._plain[kind]()
        if typing.get_origin(kind) is not None:
            return self._generic(typing.get_origin(kind), typing.get_args(kind))
        if issubclass(kind, Enum):
            return self._random.choice(list(kind))
        if dataclasses.is_dataclass(kind) or issubclass(kind, tuple | Exception):
            return self._built(kind)
        return Mock()

    def _generic(self, origin: Any, inner: tuple[Any, ...]) -> Any:
        if origin in (typing.Union, types.UnionType):
            return self.of(self._random.choice(inner))
        if origin is abc.Callable:
            return lambda *_: self.of(inner[1])
        if origin is tuple and inner[-1] is not Ellipsis:
            return tuple(map(self.of, inner))
        if issubclass(origin, abc.Mapping):
            keys = KEYS if inner[0] is str else (self.of(inner[0]),)
            return {
                key: _named_after_key(key, self.of(inner[1]))
                for key in keys
                if self._random.random() < FILL_PROBABILITY
            }
        made = [self.of(inner[0])] if self._random.random() < FILL_PROBABILITY else []
        return tuple(made) if inspect.isabstract(origin) else origin(made)

    def _built(self, kind: Any) -> Any:
        is_error = issubclass(kind, Exception)
        known = hints(kind.__init__ if is_error else kind)
        wanted = [p for p in _parameters(kind) if not is_error or p.default is p.empty]
        keys = {p.name: f"{kind.__name__}.{p.name}" for p in wanted}
        return kind(
            **{name: FIXED_VALUES[key] if key in FIXED_VALUES else self.of(known[name]) for name, key in keys.items()}
        )

    def _pool(self) -> GlusterState:
        """Return a realistic pool most of the time, because no plan can be built from a random one."""
        return pools.state(self._random.choice(VOLUMES)) if self._random.random() < 0.7 else self._built(GlusterState)


def _named_after_key(key: Any, value: Any) -> Any:
    """Give a value in a mapping the name of its key."""
    named = isinstance(key, str) and dataclasses.is_dataclass(value) and getattr(value, "name", None) == NAME
    return dataclasses.replace(value, name=key) if named else value


@cache
def _parameters(kind: Any) -> tuple[inspect.Parameter, ...]:
    return tuple(inspect.signature(kind, annotation_format=Format.FORWARDREF).parameters.values())


@cache
def hints(annotated: Any) -> dict[str, Any]:
    """Return the resolved annotations, including types imported only for type checking."""
    owner = getattr(sys.modules.get(annotated.__module__), annotated.__qualname__.partition(".")[0], None)
    missing = {parameter.__name__: parameter for parameter in getattr(owner, "__type_params__", ())}
    while True:
        try:
            return _evaluate_annotations(annotated, missing)
        except NameError as error:
            modules = [vars(module) for name, module in sys.modules.items() if name.startswith(PACKAGE)]
            missing[error.name] = next((m[error.name] for m in modules if inspect.isclass(m.get(error.name))), Mock)


def _evaluate_annotations(annotated: Any, extra_names: dict[str, Any]) -> dict[str, Any]:
    """Evaluate the annotations from their text, since deferred annotations cannot be given further names."""
    evaluated = {}
    for each in reversed(annotated.__mro__) if inspect.isclass(annotated) else (inspect.unwrap(annotated),):
        texts = types.SimpleNamespace(__annotations__=get_annotations(each, format=Format.STRING))
        parameters = {parameter.__name__: parameter for parameter in getattr(each, "__type_params__", ())}
        evaluated |= typing.get_type_hints(texts, vars(sys.modules[each.__module__]), parameters | extra_names)
    return evaluated


def _volume(kind: VolumeType, *nodes: int) -> Volume:
    on = ("features.quota", "features.inode-quota", "features.bitrot", "diagnostics.latency-measurement")
    options = dict.fromkeys(on, "on") | {"cluster.server-quorum-type": "server"}
    return pools.volume(kind, nodes, name=NAME, options=options)


SPREAD = _volume(VolumeType.DISTRIBUTE, 1, 2, 3)
VOLUMES = (
    SPREAD,
    SPREAD,  # listed twice, because most plans apply to this kind
    _volume(VolumeType.REPLICATE, 1, 2),
    _volume(VolumeType.REPLICATE, 1, 2, 3),
    dataclasses.replace(SPREAD, status=VolumeStatus.STOPPED),
    dataclasses.replace(SPREAD, tasks=(pools.task(),)),
    dataclasses.replace(SPREAD, tasks=(pools.task(TaskKind.REMOVE_BRICK, bricks=(BRICK,)),)),
    dataclasses.replace(SPREAD, tasks=(pools.task(TaskKind.REMOVE_BRICK, TaskState.FAILED, bricks=(BRICK,)),)),
)
