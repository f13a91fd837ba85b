"""Volume options that hide changes from the clients of other nodes are reported, and tuning corrects them."""

from dataclasses import replace

import pytest

from nasclustergui.subsystems.share.cache_health import cache_problems
from nasclustergui.subsystems.share.config.parameters import ShareSpec, new_parameters
from nasclustergui.subsystems.share.config.workloads import WorkloadProfile
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.parse.config import _parse_volume, _served_shares
from nasclustergui.subsystems.share.smb.unsafe_parameters import unsafe_parameter_problems
from nasclustergui.subsystems.share.tuning.plans import TuningSpec, plan_tune_share
from tests.support.nfs import with_servers
from tests.support.share_speed import MEASURABLE, volume_options
from tests.support.shares import NODES, PROFILE, with_nodes


def with_option(name: str, value: str) -> ShareState:
    invalidation = ["features.cache-invalidation=on", "performance.cache-invalidation=on"]
    lines = ["status=1", "performance.write-behind=off", *invalidation, f"{name}={value}"]
    return with_nodes(MEASURABLE, *NODES, volumes=(_parse_volume("files", lines, {}),))


@pytest.mark.parametrize("workload", WorkloadProfile)
@pytest.mark.parametrize(
    ("name", "value", "safe_value"),
    [
        ("performance.parallel-readdir", "enable", "off"),
        ("performance.nl-cache", "on", "off"),
        ("performance.md-cache-timeout", "600", "1"),
        ("performance.write-behind", "on", "off"),
        ("performance.quick-read", "on", "off"),
        ("performance.open-behind", "on", "off"),
        ("features.cache-invalidation", "off", "on"),
        ("performance.cache-invalidation", "off", "on"),
    ],
)
def test_every_profile_corrects_what_is_reported(
    workload: WorkloadProfile, name: str, value: str, safe_value: str
) -> None:
    state = with_option(name, value)
    (problem,) = cache_problems(state)
    assert problem.advice == (f"Tune a share or export of the volume, which sets {name} = {safe_value}.",)
    spec = TuningSpec(problem.action.subject, workload, benchmark=None)
    plan = plan_tune_share(state, spec, volume_options({name: value}), PROFILE)
    assert f"set files {name} {safe_value}" in plan.steps[0].command_text


def test_smb_alone_needs_invalidation() -> None:
    assert any(cache_problems(replace(with_option("features.cache-invalidation", "off"), nfs=ShareState().nfs)))


def test_shorter_cache_is_not_reported() -> None:
    assert not list(cache_problems(with_option("performance.md-cache-timeout", "0")))


def test_volume_with_only_an_export_is_reported() -> None:
    (problem,) = cache_problems(replace(with_option("performance.nl-cache", "on"), shares=()))
    assert (problem.action.id, problem.action.subject) == ("share.nfs.tune", "/builds")


def test_caches_that_ganesha_reports_count_only_for_exported_volumes() -> None:
    (problem,) = cache_problems(with_servers(MEASURABLE, "node2", caching_volumes=("files", "media")))
    assert "performance.write-behind = off, performance.quick-read = off" in problem.advice[0]


@pytest.mark.parametrize(
    ("parameters", "is_reported"),
    [
        ({"smbd search ask sharemode": "no"}, True),
        ({"force group": "users", "create mask": "0664", "force create mode": "0660"}, True),
        ({"smbd search ask sharemode": "no", "strict rename": "no"}, False),
        ({}, False),
    ],
    ids=["tuned", "created", "own choice", "made by hand"],
)
def test_share_of_an_earlier_release_gets_strict_rename(parameters: dict[str, str], is_reported: bool) -> None:
    current = MEASURABLE.shares[0]
    sections = {"team": {"path": current.path, "read only": "no", "vfs objects": "glusterfs_fuse", **parameters}}
    (parsed,) = _served_shares(sections, sections, {})
    state = replace(MEASURABLE, shares=(replace(parsed, nodes=current.nodes, volume=current.volume),))
    assert (
        any("strict rename = yes" in problem.advice[0] for problem in unsafe_parameter_problems(state)) == is_reported
    )
    spec = TuningSpec("team", WorkloadProfile.GENERAL, benchmark=None)
    steps = plan_tune_share(state, spec, volume_options({}), PROFILE).steps
    assert [step.command.argv[-2:] for step in steps].count(("strict rename", "yes")) == 1


@pytest.mark.parametrize("modules", ["catia io_uring glusterfs_fuse", "catia io_uring"])
def test_io_uring_is_reported_and_removed(modules: str) -> None:
    current = MEASURABLE.shares[0]
    sections = {"team": {"path": current.path, "read only": "no", "vfs objects": modules}}
    (parsed,) = _served_shares(sections, sections, {})
    state = replace(MEASURABLE, shares=(replace(parsed, nodes=current.nodes, volume=current.volume),))
    (problem,) = unsafe_parameter_problems(state)
    assert "miss data" in problem.text
    assert problem.advice[-1] == "Tune the share, which sets vfs objects = catia glusterfs_fuse."


def test_a_new_share_does_not_inherit_io_uring() -> None:
    parameters = new_parameters(ShareSpec("team", "files"), "/srv/gluster/files", {"vfs objects": "catia io_uring"})
    assert {"catia", "io_uring"}.intersection(parameters["vfs objects"].split()) == {"catia"}
