"""Which directory attributes count as different, and which copy wins."""

from dataclasses import replace

import pytest

from nasclustergui.core.events import Severity
from nasclustergui.subsystems.gluster.attributes.plans import new_set_consequence, new_set_steps
from nasclustergui.subsystems.gluster.inspection.attributes import differing_directories
from nasclustergui.subsystems.gluster.inspection.scripts import BrickOutputs
from nasclustergui.subsystems.gluster.model import VolumeStatus, VolumeType
from tests.recorded.pools import volume, with_bricks
from tests.support.node_scripts import node_script

TWO_SETS = volume(VolumeType.REPLICATE, (1, 2, 3, 4), size=2)
PLAIN = "# file: a\\012b\ntrusted.gfid=0sAA==\n"
WITH_ACL = f"{PLAIN}security.NTACL=0sAQ==\n"


@pytest.mark.parametrize(
    ("texts", "expected"),
    [
        pytest.param((WITH_ACL, WITH_ACL, PLAIN, PLAIN), {"/a\nb"}, id="grown"),
        pytest.param((WITH_ACL, WITH_ACL, WITH_ACL, PLAIN), set(), id="healing"),
        pytest.param((WITH_ACL, WITH_ACL, "", ""), set(), id="not sampled"),
        pytest.param((PLAIN, PLAIN, f"{PLAIN}security.selinux=0sAQ==", ""), set(), id="labelled"),
    ],
)
def test_sample(texts: tuple[str, ...], expected: set[str]) -> None:
    by_brick = {("data", brick.name): text for brick, text in zip(TWO_SETS.bricks, texts, strict=True)}
    assert differing_directories(TWO_SETS, BrickOutputs(by_brick, {})) == expected


def test_unavailable_sets_give_a_warning_instead_of_the_step() -> None:
    degraded = with_bricks(TWO_SETS, {"online": False}, {"online": False})
    for unavailable in (degraded, replace(TWO_SETS, status=VolumeStatus.STOPPED)):
        assert not new_set_steps(unavailable, "node1")
        assert new_set_consequence(unavailable).severity is Severity.WARN
    assert new_set_steps(degraded, "node1", emptied_set=0)


def test_merge_drops_inherited_acls_and_never_chooses_between_windows_acls() -> None:
    pytest.importorskip("resource")
    with node_script("gluster", "directory_attributes") as module:
        program = vars(module)
    old = program["DirectoryCopy"]((5, 6), 0o700, {"security.NTACL": b"1"})
    new = program["DirectoryCopy"]((0, 0), 0o755, {"system.posix_acl_access": b"2", "user.a": b"3"})
    assert program["merge_copies"]([old, new]) == ((5, 6), 0o700, {"security.NTACL": b"1", "user.a": b"3"})
    with pytest.raises(program["RepairError"]):
        program["merge_copies"]([old, old._replace(attributes={"security.NTACL": b"2"})])
