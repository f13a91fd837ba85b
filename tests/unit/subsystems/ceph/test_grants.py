"""Who reaches buckets and CephFS."""

import json
from dataclasses import replace

import pytest

from nasclustergui.core.access.model import Rights
from nasclustergui.subsystems.ceph.cephfs.columns import key_columns
from nasclustergui.subsystems.ceph.cephfs.model import PoolTag
from nasclustergui.subsystems.ceph.cephfs.read import cephfs_keys
from nasclustergui.subsystems.ceph.grants import bucket_grants, enabled_user_consequences, key_grants
from nasclustergui.subsystems.ceph.s3.columns import user_badge
from nasclustergui.subsystems.ceph.s3.model import Bucket, ObjectStore, S3User
from nasclustergui.subsystems.ceph.s3.parse import parse_listing
from nasclustergui.subsystems.ceph.s3.public_access import named_grantees
from tests.recorded.ceph_troubles.cephfs import with_file_system


@pytest.mark.parametrize(
    ("osd", "rights", "label"),
    [
        ("allow rw tag cephfs data=files", Rights.READ_WRITE, "Read and write"),
        ("allow *", Rights.READ_WRITE, "Read and write"),
        ("allow rw tag cephfs metadata=files, allow r tag cephfs data=files", Rights.READ, "Read and delete"),
        ("allow rw tag cephfs data=other", Rights.TRAVERSE, "No file contents"),
        ("", Rights.TRAVERSE, "No file contents"),
        ("profile rbd", Rights.NOT_CHECKED, "Not checked"),
    ],
)
def test_key_has_what_its_capabilities_allow_together(osd: str, rights: Rights, label: str) -> None:
    state = with_file_system()
    tags = tuple(PoolTag(pool.name, "files") for pool in state.pools)
    state = replace(state, cephfs=replace(state.cephfs, pool_tags=tags))
    (key,) = cephfs_keys({"client.x": {"mon": "allow r", "mds": "allow rw path=/team", "osd": osd}})
    assert [(grant.folder, grant.rights) for grant in key_grants(state, key)] == [("team", rights)]
    assert key_columns(state)[1].value(key) == label


def test_bucket_is_reached_by_its_owner_and_by_named_users_unless_they_are_suspended() -> None:
    statement = {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::club:user/eve"}, "Action": "s3:PutObject"}
    grantees = named_grantees({"web": 15, "bob": 1}, json.dumps({"Statement": statement}), owner="web")
    store = ObjectStore(
        users=(S3User("bob", is_suspended=True),), buckets=(Bucket("site", owner="web", grantees=grantees),)
    )
    rights = {grant.principal.name: grant.rights for grant in bucket_grants(store)}
    assert rights == {"web": Rights.READ_WRITE, "club$eve": Rights.WRITE_ONLY}
    assert [each.text for each in enabled_user_consequences(store, "bob")] == ["• bob → S3 bucket site (read-only)"]


@pytest.mark.parametrize(
    ("changes", "label", "rights"),
    [
        ({"op_mask": 7}, "Active", [Rights.READ_WRITE]),
        ({"op_mask": 1}, "Read-only", [Rights.READ]),
        ({"op_mask": 5}, "No uploads", [Rights.READ_WRITE]),
        ({"op_mask": 6}, "Write only", [Rights.WRITE_ONLY]),
        ({"op_mask": 3}, "No deletion", [Rights.READ_WRITE]),
        ({"op_mask": 0}, "No access", []),
        ({"subusers": {"app": 0}}, "Active", [Rights.READ_WRITE]),
        ({"subusers": {"app": 1}, "keys": [{"id": "K", "subuser": "app", "active": True}]}, "Read-only", [Rights.READ]),
        ({"keys": [{"id": "K", "subuser": "", "active": False}]}, "No S3 key", [Rights.READ_WRITE]),
        ({"has_deny_policy": True}, "Deny policy", [Rights.READ_WRITE]),
    ],
)
def test_restricted_s3_user_is_not_plainly_active(changes: dict[str, object], label: str, rights: list[Rights]) -> None:
    user = {
        **dict.fromkeys(("id", "display_name", "email"), "web"),
        **dict.fromkeys(("suspended", "system"), False),
        **dict.fromkeys(("quota", "bucket_quota")),
        "max_buckets": 10,
        "keys": [{"id": "K", "subuser": "", "active": True}],
    }
    listing = {"zone": "z", "zonegroup": "", "realm": "", "other_zones": [], "users": [user | changes], "buckets": []}
    store = replace(parse_listing(json.dumps(listing)), buckets=(Bucket("site", owner="web"),))
    assert user_badge(store.users[0]).label == label
    assert [grant.rights for grant in bucket_grants(store)] == rights
