"""The services on top of RADOS. Each is a folder that contributes through functions with fixed names.

| Module | Function | Contributes |
|---|---|---|
| `inventory` | `create_listing(context)` | A `BackgroundListing` that adds its part to the state |
| `health` | `problems(state)` | Problems |
| `endpoints` | `endpoints(state)` | What clients use, with its probes |
| `round_trips` | `setup_steps(state, enable=…)` | The steps that create or remove what its round trips use |
| `actions` | `tabs()` | `FeatureTab`s of the Ceph page, with their actions |
| `view` | `create_table(tab, reader, profile)` | The `CephTable` of each of these tabs |
| `search` | `search_items(state)` | Its objects, for Ctrl+K |
| `cli` | `add_commands(commands)` | Its commands |
| `checks` | | The checks of its plans |
"""

from collections.abc import Callable, Sequence
from functools import cache
from importlib import import_module
from importlib.util import find_spec
from typing import Any, NamedTuple

from nasclustergui.core.actions import RowAction
from nasclustergui.subsystems.ceph.model import CephState

PACKAGE = "nasclustergui.subsystems.ceph"
FEATURES = ("gateways", "s3", "cephfs")


class FeatureTab(NamedTuple):
    """A tab of the Ceph page. `feature` is the folder whose `view` creates its table."""

    feature: str
    id: str
    title: str
    actions: Sequence[RowAction]
    is_shown: Callable[[CephState], bool] = lambda _state: True


@cache
def feature_modules(module: str) -> tuple[str, ...]:
    """Return the names, within the package, of the features' modules that are called `module`."""
    names = (f"{feature}.{module}" for feature in FEATURES)
    return tuple(name for name in names if find_spec(f"{PACKAGE}.{name}"))


def feature_functions(module: str, function: str) -> list[Callable[..., Any]]:
    return [getattr(import_module(f"{PACKAGE}.{name}"), function) for name in feature_modules(module)]


def feature_tabs() -> list[FeatureTab]:
    return [tab for tabs in feature_functions("actions", "tabs") for tab in tabs()]
