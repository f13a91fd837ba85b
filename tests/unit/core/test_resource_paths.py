"""Which resource paths overlap."""

import pytest

from nasclustergui.core.resource_paths import resource_path, resources_overlap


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
