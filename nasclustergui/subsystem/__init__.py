"""The interface between a subsystem and the rest of the application.

A new subsystem is a package and one entry in `registry.py`. It overrides the hooks that apply to it and inherits the
defaults for the rest. Hooks are pure functions of the subsystem's own state, unless they receive the cluster.

A reading is one call of `Manager.read`. A plan is a list of steps that the user reviews before it runs, and a driver is
the object that runs a step, usually the subsystem's manager.
"""

from nasclustergui.subsystem.base import PlanHooks, SearchHooks, Subsystem
from nasclustergui.subsystem.binding import lazy_hook
from nasclustergui.subsystem.health import HealthHooks, ProbeHooks
from nasclustergui.subsystem.lifecycle import ImpactHooks, LifecycleEvent, LifecycleHooks, LifecycleSteps
from nasclustergui.subsystem.manager import Cluster, Manager
from nasclustergui.subsystem.nodes import NodeAction, NodeActionGroup, NodeComponent, NodeHooks, Role
from nasclustergui.subsystem.overview import (
    Capacity,
    Chart,
    MetricsHooks,
    OverviewHooks,
    OverviewTile,
    StatusOutputHooks,
)

__all__ = [
    "Capacity",
    "Chart",
    "Cluster",
    "HealthHooks",
    "ImpactHooks",
    "LifecycleEvent",
    "LifecycleHooks",
    "LifecycleSteps",
    "M",
    "Manager",
    "MetricsHooks",
    "NodeAction",
    "NodeActionGroup",
    "NodeComponent",
    "NodeHooks",
    "OverviewHooks",
    "OverviewTile",
    "PlanHooks",
    "ProbeHooks",
    "Role",
    "S",
    "SearchHooks",
    "StatusOutputHooks",
    "Subsystem",
    "lazy_hook",
]
