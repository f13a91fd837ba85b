"""Keys that name their pools, in a file system whose directories use different ones."""

from dataclasses import replace

import pytest

from nasclustergui.subsystems.ceph.cephfs.columns import key_columns
from nasclustergui.subsystems.ceph.cephfs.health import problems
from nasclustergui.subsystems.ceph.cephfs.model import CephFsDirectory, PoolTag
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
        pools=(*state.pools, Pool(5, "fast", applications=("cephfs",))),
        file_systems=(replace(state.file_systems[0], pool_ids=(3, 4, 5)),),
        cephfs=replace(state.cephfs, keys=keys),
    )
    titles = [problem.title for problem in problems(state)]
    assert titles == (["Keys cannot read or write files in CephFS files: client.app"] if is_refused else [])


@pytest.mark.parametrize(
    ("path", "capabilities", "label"),
    [
        ("/team", {}, "Read and write"),
        ("/team", {"osd": "allow rw namespace=other tag cephfs data=files"}, "No file contents"),
        ("/team", {"osd": "allow rw pool=cephfs.files.data namespace=other"}, "No file contents"),
        ("/team", {"osd": 'allow rw pool cephfs.files.data namespace=""'}, "Read and write"),
        ("/team", {"osd": "allow rw pool=cephfs.files.meta"}, "No file contents"),
        ("/team", {"osd": "allow rw tag cephfs metadata=files"}, "No file contents"),
        ("/team", {"osd": "allow rw tag rbd *=*"}, "No file contents"),
        ("/team", {"osd": "allow rw pool=cephfs.files.data object_prefix rbd_"}, "No file contents"),
        ("/team", {"osd": "allow r, allow rw pool=other"}, "Read and delete"),
        ("/team", {"osd": "allow pool=cephfs.files.data rw"}, "Read and write"),
        ("/team", {"osd": "allow rw network 192.0.2.0/24"}, "Writable only from 192.0.2.0/24"),
        ("/team", {"osd": "allow rw network 0.0.0.0/0"}, "Read and write"),
        ("/team", {"mds": "allow rwps path=/team network 192.0.2.0/24"}, "Writable only from 192.0.2.0/24"),
        ("/team", {"mon": "allow r network 192.0.2.0/24"}, "Writable only from 192.0.2.0/24"),
        ("/team", {"mon": "allow r fsname=other"}, "No access"),
        ("/team", {"mon": ""}, "No access"),
        ("/own", {"osd": "allow rw pool=cephfs.files.data namespace=own"}, "Read and write"),
        ("/own", {"osd": "allow rw pool=cephfs.files.data namespace=ow*"}, "Read and write"),
        ("/own", {"osd": 'allow rw namespace=""'}, "No file contents"),
        ("/", {"osd": "allow rw namespace=own"}, "Not checked"),
        ("/team/a/unlisted", {"osd": "allow rw namespace=own"}, "Not checked"),
        ("/team/a/unlisted", {}, "Read and write"),
    ],
)
def test_list_says_what_the_key_can_do(path: str, capabilities: dict[str, str], label: str) -> None:
    own = CephFsDirectory("files", "/own", layout_pool="cephfs.files.data", layout_namespace="own")
    state = with_contents(directories=(DIRECTORIES[0], CephFsDirectory("files", "/team"), own))
    usual = {"mon": "allow r fsname=files", "mds": f"allow rw path={path}", "osd": "allow rw tag cephfs data=files"}
    (key,) = cephfs_keys({"client.app": usual | capabilities})
    state = replace(state, cephfs=replace(state.cephfs, keys=(key,), pool_tags=(PoolTag(own.layout_pool, "files"),)))
    assert key_columns(state)[1].value(key) == label
    is_reported = any(problem.key.endswith("data-access") for problem in problems(state))
    assert is_reported == (label == "No file contents")
