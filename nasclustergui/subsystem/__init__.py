"""The interface between a subsystem and the rest of the application.

A new subsystem is a package and one entry in `registry.py`. It overrides the hooks that apply to it and inherits the
defaults for the rest. Hooks are pure functions of the subsystem's own state, unless they receive the cluster.

A reading is one call of `Manager.read`. A plan is a list of steps that the user reviews before it runs, and a driver is
the object that runs a step, usually the subsystem's manager.
"""

from nasclustergui.subsystem.base import Subsystem
from nasclustergui.subsystem.binding import lazy_hook
from nasclustergui.subsystem.lifecycle import LifecycleEvent, LifecycleSteps
from nasclustergui.subsystem.manager import Cluster, Manager
from nasclustergui.subsystem.nodes import NodeAction, NodeActionGroup, NodeComponent, Role
from nasclustergui.subsystem.overview import Capacity, Chart, OverviewTile

__all__ = [
    "Capacity",
    "Chart",
    "Cluster",
    "LifecycleEvent",
    "LifecycleSteps",
    "Manager",
    "NodeAction",
    "NodeActionGroup",
    "NodeComponent",
    "OverviewTile",
    "Role",
    "Subsystem",
    "lazy_hook",
]
