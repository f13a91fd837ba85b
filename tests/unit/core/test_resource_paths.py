"""Which resource paths overlap, and that every plan declares the resources it touches."""

from __future__ import annotations

import pytest

from nasclustergui.core.resource_paths import resource_path, resources_overlap
from tests.support.source import PACKAGE, calls

# Leases, and releasing the lock that other plans wait for
EXEMPT_FILES = ("coordination/plans.py", "cluster_lock/model.py")


@pytest.mark.parametrize(
    ("some", "others", "shared"),
    [
        (("gluster/data",), ("gluster/data",), True),
        (("gluster",), ("gluster/data/bricks",), True),
        (("gluster/data/bricks",), ("gluster/data",), True),
        (("gluster/data/bricks",), ("gluster/data/settings",), False),
        (("gluster/data",), ("gluster/data2",), False),
        (("node/node1", "gluster/data"), ("etcd/members", "gluster/data/heal"), True),
        ((), ("gluster",), False),
        ((resource_path("lock", "/a"),), (resource_path("lock", "/a/b"),), False),
    ],
)
def test_path_overlaps_with_its_ancestors(some: tuple[str, ...], others: tuple[str, ...], shared: bool) -> None:
    assert resources_overlap(some, others) is shared
    assert resources_overlap(others, some) is shared


def test_every_plan_declares_its_affected_resources() -> None:
    missing = []
    for path, name, call in calls():
        if name != "Plan" or path.as_posix().endswith(EXEMPT_FILES):
            continue
        if len(call.args) < 7 and "locked_resources" not in {keyword.arg for keyword in call.keywords}:
            missing.append(f"{path.relative_to(PACKAGE)}:{call.lineno}")
    assert not missing
