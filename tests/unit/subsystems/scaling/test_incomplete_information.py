"""An engine that does not report counts neither as absent nor as healthy."""

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.scaling.model import ScalingEngineStatus, ScalingState
from nasclustergui.subsystems.scaling.plans import plan_remove_engine
from nasclustergui.subsystems.scaling.subsystem import SCALING


def test_engine_on_an_unread_node_does_not_count_as_removed():
    state = ScalingState(
        (ScalingEngineStatus("node1", installed_version=5), ScalingEngineStatus("node2", error="No response."))
    )
    with pytest.raises(InvalidInput, match="No response"):
        plan_remove_engine(state, ["node2"], "lab")
    assert "node2 is skipped" in plan_remove_engine(state, [], "lab").consequences[0].title


def test_failing_engine_is_not_shown_as_running():
    state = ScalingState((ScalingEngineStatus("node1", installed_version=5, running=True, error="Permission denied."),))
    (component,) = SCALING.node_components(state, profile=None)
    assert component.row_status == ("warn", "Not reporting", "Permission denied.")
