"""Samba settings that break locks or flushes are reported, and tuning corrects them."""

from dataclasses import replace

import pytest

from nasclustergui.subsystems.share.config.workloads import WorkloadProfile
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.smb.unsafe_parameters import unsafe_parameter_problems
from nasclustergui.subsystems.share.tuning.plans import TuningSpec, plan_tune_share
from tests.support.share_speed import MEASURABLE, volume_options
from tests.support.shares import PROFILE, share, with_nodes

TUNING = TuningSpec("team", WorkloadProfile.OFFICE, benchmark=None)


def with_parameters(parameters: dict[str, str]) -> ShareState:
    team = share("team")
    return replace(MEASURABLE, shares=(replace(team, parameters={**team.parameters, **parameters}),))


@pytest.mark.parametrize(
    ("parameters", "name", "value"),
    [
        ({"strict sync": "No"}, "strict sync", "yes"),
        ({"locking": "false"}, "locking", "yes"),
        ({"fake oplocks": "Yes"}, "fake oplocks", "no"),
        ({"vfs objects": "recycle"}, "vfs objects", "recycle glusterfs_fuse"),
        ({"vfs objects": "fileid", "fileid:algorithm": "hostname"}, "fileid:algorithm", "fsname"),
    ],
)
def test_tuning_corrects_what_is_reported(parameters: dict[str, str], name: str, value: str) -> None:
    state = with_parameters(parameters)
    (problem,) = unsafe_parameter_problems(state)
    assert problem.advice == (f"Tune the share, which sets {name} = {value}.",)
    assert plan_tune_share(state, TUNING, volume_options(), PROFILE).steps[-1].command.argv[-2:] == (name, value)


@pytest.mark.parametrize("parameters", [{}, {"vfs objects": "fileid"}, {"read only": "yes", "locking": "no"}])
def test_harmless_settings_are_not_reported(parameters: dict[str, str]) -> None:
    assert not any(unsafe_parameter_problems(with_parameters(parameters)))


def test_module_that_is_not_installed_is_not_configured() -> None:
    state = with_nodes(with_parameters({"vfs objects": ""}), "node2", vfs_modules=("recycle",))
    (problem,) = unsafe_parameter_problems(state)
    assert problem.advice[0].startswith("First install")
    assert not any("vfs" in step.title for step in plan_tune_share(state, TUNING, volume_options(), PROFILE).steps)
