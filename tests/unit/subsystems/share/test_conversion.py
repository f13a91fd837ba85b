"""Converting a share's parameters for a volume of the other kind."""

from dataclasses import replace

import pytest

from nasclustergui.core.share_volume import FailoverShareVolume, GlusterShareVolume
from nasclustergui.subsystems.share.config.parameters import new_parameters, share_spec
from nasclustergui.subsystems.share.model.share_spec import SharePurpose, ShareSpec
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.storage.conversion import convert_share
from nasclustergui.subsystems.share.storage.failover import FILE_ID_PARAMETERS

SPEC = ShareSpec("team", "files", "team", users=("anna",), macos=True, recycle_bin=True, flat_recycle_bin=True)
HOMES = replace(SPEC, purpose=SharePurpose.HOMES, common_group=False)


def on_gluster(spec: ShareSpec) -> SmbShare:
    parameters = new_parameters(spec, "/srv/gluster/files", {}) | {"hide dot files": "no"}
    return SmbShare(spec.name, parameters, nodes=("node1",), volume="files", directory="team")


@pytest.mark.parametrize("spec", [SPEC, HOMES])
def test_a_converted_share_equals_a_new_one(spec: ShareSpec) -> None:
    moved = convert_share(on_gluster(spec), FailoverShareVolume("fast"), "/srv/failover/fast")
    new = new_parameters(replace(spec, volume="fast"), "/srv/failover/fast", {})
    assert moved.parameters == new | FILE_ID_PARAMETERS | {"hide dot files": "no"}


@pytest.mark.parametrize("spec", [SPEC, HOMES, replace(SPEC, previous_versions=True, size_limit=2**30)])
def test_converting_back_restores_the_share(spec: ShareSpec) -> None:
    share = on_gluster(spec)
    moved = convert_share(share, FailoverShareVolume("fast"), "/srv/failover/fast", directory="other")
    assert share_spec(moved) == replace(share_spec(share), volume="fast", directory="other")
    assert convert_share(moved, GlusterShareVolume("files"), "/srv/gluster/files", directory="team") == share
