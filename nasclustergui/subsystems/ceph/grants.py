"""Who reaches the buckets and the CephFS file systems."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from nasclustergui.core.access.changes import added_grants, gain_consequences
from nasclustergui.core.access.model import ANYONE, Grant, Principal, PrincipalKind, Resource, Rights, Route
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystems.ceph.cephfs.data_access import content_rights
from nasclustergui.subsystems.ceph.cephfs.model import CephFsKey
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3.model import BucketGrantee, ObjectStore, PublicAccess
from nasclustergui.subsystems.ceph.s3.texts import public_access_explanation

_PUBLIC_RIGHTS = {PublicAccess.READ: Rights.READ, PublicAccess.WRITE: Rights.READ_WRITE}


def ceph_grants(state: CephState) -> Iterator[Grant]:
    yield from bucket_grants(state.object_store)
    for key in state.cephfs.keys:
        yield from key_grants(state, key)


def bucket_grants(store: ObjectStore) -> Iterator[Grant]:
    system_users = [BucketGrantee(user.id, Rights.READ_WRITE) for user in store.users if user.is_system]
    for bucket in store.buckets:
        grant = partial(Grant, Resource(Route.S3, bucket.name), route=Route.S3, through=bucket.name)
        grantees = [] if bucket.is_suspended else [BucketGrantee(bucket.owner, Rights.READ_WRITE), *bucket.grantees]
        for grantee in dict.fromkeys((*grantees, *system_users)):
            user = store.user(grantee.name)
            if grantee.name and not (user and user.is_suspended):
                rights = user.limit_rights(grantee.rights) if user else grantee.rights
                if rights is not Rights.NONE:
                    yield grant(Principal(PrincipalKind.USER, grantee.name), rights=rights)
        if bucket.public_access is not PublicAccess.NONE and not bucket.is_suspended:
            rights = _PUBLIC_RIGHTS.get(bucket.public_access, Rights.NOT_CHECKED)
            yield grant(ANYONE, rights=rights, note=public_access_explanation(bucket.public_access))


def key_grants(state: CephState, key: CephFsKey) -> Iterator[Grant]:
    for access in key.access:
        for file_system in (each for each in state.file_systems if access.file_system in ("", each.name)):
            rights = content_rights(state, key, access, file_system)
            yield Grant(
                Resource(Route.CEPHFS, file_system.name),
                Principal(PrincipalKind.KEY, key.entity),
                Route.CEPHFS,
                through=file_system.name,
                rights=Rights.TRAVERSE if rights is Rights.NONE else rights,
                folder=access.path.strip("/"),
                note=_("can delete and rename files") if access.is_writable and not rights.can_write else "",
            )


def enabled_user_consequences(store: ObjectStore, user_id: str) -> Iterator[Consequence]:
    """Enabling a user also opens its buckets to others again."""
    after = with_suspension(store, user_id, is_suspended=False)
    return gain_consequences(added_grants(bucket_grants(store), bucket_grants(after)))


def with_suspension(store: ObjectStore, user_id: str, *, is_suspended: bool) -> ObjectStore:
    users = (replace(user, is_suspended=is_suspended) if user.id == user_id else user for user in store.users)
    buckets = (
        replace(bucket, is_suspended=is_suspended) if bucket.owner == user_id else bucket for bucket in store.buckets
    )
    return replace(store, users=tuple(users), buckets=tuple(buckets))
