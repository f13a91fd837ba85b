"""Exports that lose updates or bypass a share need an acceptance, but only when they are new or widened."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.subsystems.share.model.nfs import NfsExport, Squash
from nasclustergui.subsystems.share.model.share_spec import SharePurpose, ShareSpec
from nasclustergui.subsystems.share.move.exports import create_export_steps
from nasclustergui.subsystems.share.nfs.plans import plan_change_export, plan_create_export
from nasclustergui.subsystems.share.nfs.risks import NfsRisk
from nasclustergui.subsystems.share.smb.plans import plan_create_share, plan_edit_share
from tests.support import failover_nfs
from tests.support.nfs import BUILDS, SERVING

NEW = NfsExport("new", "files", "new")
SHARE = replace(SERVING.shares[0], name="own", volume="files", directory="own/files", inherited_parameters={})


def refusal(planner, *arguments):
    """Return the risk for which the plan is refused, after checking that exactly its acceptance suffices."""
    try:
        planner(*arguments, "lab")
    except InvalidInput as error:
        risk = NfsRisk(error.field)
        with pytest.raises(InvalidInput):
            planner(*arguments, "lab", accepted=set(NfsRisk) - {risk})
        assert planner(*arguments, "lab", accepted=(risk,)).steps
        return risk
    return None


def with_share(parameters, directory=SHARE.directory):
    share = replace(SHARE, directory=directory, parameters={"path": SHARE.path, **parameters})
    return replace(SERVING, shares=(share,))


@pytest.mark.parametrize(
    ("settings", "is_refused"),
    [
        ({"read_write": ("10.0.0.1",)}, False),
        ({"read_write": ("10.0.0.1/32", "10.0.0.1")}, False),
        ({"read_only": ("*",)}, False),
        ({"read_write": ("10.0.0.0/31",)}, True),
        ({"read_write": ("*",)}, True),
        ({"read_write": ("10.0.0.1", "fd00::1")}, True),
        ({"read_write": ("10.0.0.1",), "read_only": ("10.0.0.2",)}, True),
        ({"read_write": ("10.0.0.1",), "directory": "builds/inner"}, True),
    ],
)
def test_writable_export_of_glusterfs_for_several_clients(settings, is_refused):
    risk = refusal(plan_create_export, replace(SERVING, shares=()), replace(NEW, **settings))
    assert risk is (NfsRisk.LOST_UPDATES if is_refused else None)


def test_failover_volume_needs_no_acceptance():
    export = replace(failover_nfs.EXPORT, directory="unshared", read_write=("*",))
    assert refusal(plan_create_export, failover_nfs.PREPARED, export) is None


@pytest.mark.parametrize(
    ("changes", "is_refused"),
    [
        ({"versions": (3, 4)}, False),
        ({"read_write": ("10.20.0.0/25",)}, False),
        ({"read_only": ("10.20.0.57", "10.20.0.58")}, False),
        ({"read_write": ("10.20.0.0/23",)}, True),
        ({"read_only": ()}, True),
        ({"read_only": ("10.20.0.57", "10.30.0.1")}, True),
    ],
)
def test_only_a_widened_export_is_asked_again(changes, is_refused):
    risk = refusal(plan_change_export, replace(SERVING, shares=()), BUILDS.name, changes)
    assert risk is (NfsRisk.LOST_UPDATES if is_refused else None)


def test_existing_exports_are_ensured_and_moved_without_an_acceptance():
    with pytest.raises(AlreadyInEffect):
        plan_create_export(SERVING, BUILDS, "lab")
    assert create_export_steps(with_share({"valid users": "@hr"}), "other", replace(BUILDS, name="new", directory=""))


@pytest.mark.parametrize("directory", ["", "own", "own/files", "own/files/inner"])
@pytest.mark.parametrize("restriction", ["valid users", "invalid users", "hosts allow"])
def test_export_over_a_restricted_share(directory, restriction):
    export = replace(NEW, directory=directory, read_only=("10.0.0.1",))
    assert refusal(plan_create_export, with_share({restriction: "x"}), export) is NfsRisk.BYPASS
    assert refusal(plan_create_export, with_share({}), export) is None
    assert refusal(plan_create_export, with_share({restriction: "x"}), replace(export, directory="own/f")) is None


def test_less_squashing_widens_a_bypass():
    state = with_share({"valid users": "@hr"}, directory="builds")
    assert refusal(plan_change_export, state, BUILDS.name, {"squash": Squash.NONE}) is NfsRisk.BYPASS
    assert refusal(plan_change_export, state, BUILDS.name, {"squash": Squash.ALL}) is None


def test_restricted_share_over_an_export():
    spec = ShareSpec("new", "files", directory="builds/inner")
    assert refusal(plan_create_share, SERVING, spec) is None
    assert refusal(plan_create_share, SERVING, replace(spec, networks=("10.0.0.0/8",))) is NfsRisk.BYPASS
    homes = replace(spec, purpose=SharePurpose.HOMES, common_group=False)
    assert refusal(plan_create_share, SERVING, homes) is NfsRisk.BYPASS


def test_only_the_first_restriction_of_an_exported_share_is_asked():
    changes = {"networks": ("10.0.0.0/24",)}
    assert refusal(plan_edit_share, with_share({}, "builds"), "own", changes) is NfsRisk.BYPASS
    assert refusal(plan_edit_share, with_share({"hosts allow": "10.0.0.0/8"}, "builds"), "own", changes) is None
