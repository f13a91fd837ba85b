"""Keys that name their pools, in a file system whose directories use different ones."""

from dataclasses import replace

import pytest

from nasclustergui.subsystems.ceph.cephfs.health import problems
from nasclustergui.subsystems.ceph.cephfs.model import CephFsDirectory
from nasclustergui.subsystems.ceph.cephfs.read import cephfs_keys
from nasclustergui.subsystems.ceph.model import Pool
from tests.recorded.ceph_troubles.cephfs import with_contents

DIRECTORIES = (
    CephFsDirectory("files", "/", layout_pool="cephfs.files.data"),
    CephFsDirectory("files", "/team", layout_pool="fast"),
    CephFsDirectory("files", "/team/design"),
)


@pytest.mark.parametrize(
    ("path", "osd", "is_refused"),
    [
        ("/team", "allow rw pool=cephfs.files.data", True),
        ("/team/design", "allow rw pool=cephfs.files.data namespace=design", True),
        ("/team", "allow rw pool=cephfs.files.data, allow rw pool=fast", False),
        ("/team", "allow rw pool=cephfs.files.data, allow rw tag cephfs data=files", False),
        ("/team", "allow rw", False),
        ("/", "allow rw pool=fast", False),
        ("/team/design/unlisted", "allow rw pool=cephfs.files.data", False),
    ],
)
def test_key_needs_the_pool_of_its_directory(path: str, osd: str, is_refused: bool) -> None:
    state = with_contents(directories=DIRECTORIES)
    keys = tuple(cephfs_keys({"client.app": {"mds": f"allow rw path={path}", "osd": osd}}))
    state = replace(
        state,
        pools=(*state.pools, Pool(5, "fast")),
        file_systems=(replace(state.file_systems[0], pool_ids=(3, 4, 5)),),
        cephfs=replace(state.cephfs, keys=keys),
    )
    titles = [problem.title for problem in problems(state)]
    assert titles == (["Keys cannot read or write files in CephFS files: client.app"] if is_refused else [])
