"""Derives cluster states from an existing one."""

from dataclasses import replace
from typing import Any

from nasclustergui.session.state import ClusterState


def having(state: ClusterState, **states: Any) -> ClusterState:
    """Return the state with these subsystems' states replaced. None means never read."""
    known = {**state.states_by_subsystem, **states}
    return replace(state, states_by_subsystem={name: now for name, now in known.items() if now is not None})
