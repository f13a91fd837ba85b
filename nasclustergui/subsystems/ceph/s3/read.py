"""Read the users and buckets on an admin node."""

from collections.abc import Collection, Sequence
from dataclasses import replace

from nasclustergui.core.errors import NasError, NotFound, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import CephProfile
from nasclustergui.core.secret import Secret
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind
from nasclustergui.subsystems.ceph.parse import parse_document, translate_parse_errors
from nasclustergui.subsystems.ceph.s3 import commands
from nasclustergui.subsystems.ceph.s3.health import blocked_pools
from nasclustergui.subsystems.ceph.s3.model import PROBE_NAME, ROOT_POOL, ObjectStore, Usage, Zone
from nasclustergui.subsystems.ceph.s3.parse import parse_listing, parse_owners, parse_usages

PATIENT_TIMEOUT = 600.0  # Seconds, for a listing that delays nothing else


class ObjectStoreReader:
    """Runs the queries of one listing or check. Each of its commands ends after `timeout` seconds."""

    def __init__(self, node: Node, profile: CephProfile, job: Job, timeout: float = PATIENT_TIMEOUT) -> None:
        self._node = node
        self._profile = profile
        self._job = job
        self._timeout = timeout

    def list_all(self, state: CephState, previous: ObjectStore) -> ObjectStore:
        """List everything. What cannot be read keeps its previous value, with the error."""
        if state.pool(ROOT_POOL) is None:  # radosgw-admin would create it
            return ObjectStore(is_loaded=True)
        served_zones = sorted({gateway.file_system_or_zone for gateway in state.daemons_of(DaemonKind.GATEWAY)})
        known_zones = [previous.zone.name] if previous.zone else []
        try:
            _check_pools_respond(state)
            store = self.metadata([*served_zones, *known_zones])
        except NasError as error:
            return replace(previous, is_loaded=True, error=str(error))
        return self._with_usages(_set_probe_account_aside(store), previous)

    def metadata(
        self, zones: Sequence[str], *, users: Sequence[str] | None = None, buckets: Sequence[str] | None = None
    ) -> ObjectStore:
        """Read the named users and buckets, or all, without their usage."""
        command = commands.list_zone(self._profile, zones, users=users, buckets=buckets, timeout=self._timeout)
        output = run_checked(self._node, command, self._job).stdout
        if output.startswith("ceph version"):
            raise ServiceDown(_("Listing users and buckets needs Ceph's own ceph script, not a wrapper."))
        return parse_listing(output)

    def usages(self, zone: Zone, bucket: str = "") -> dict[str, Usage]:
        return parse_usages(self._bucket_statistics(zone, bucket))

    def _bucket_statistics(self, zone: Zone, bucket: str = "") -> str:
        command = commands.bucket_usages(self._profile, zone, bucket=bucket, timeout=self._timeout)
        return run_checked(self._node, command, self._job).stdout

    def secret_key(self, zone: Zone, user_id: str, key_id: str) -> Secret:
        result = self._node.run(commands.user_with_secrets(self._profile, zone, user_id), self._job)
        with translate_parse_errors():
            keys = () if result.status else parse_document(result.stdout)["keys"]
            secrets = {key["access_key"]: Secret(key["secret_key"]) for key in keys}
        if key_id not in secrets:
            raise NotFound(_("There is no access key “{key}”.").format(key=key_id), details=result.stderr)
        return secrets[key_id]

    def _with_usages(self, store: ObjectStore, previous: ObjectStore) -> ObjectStore:
        if store.zone is None or not store.buckets:
            return store
        owners = {bucket.id: bucket.owner for bucket in previous.buckets}
        try:
            statistics = self._bucket_statistics(store.zone)
            usages = parse_usages(statistics)
            if not all(bucket.owner for bucket in store.buckets):
                owners = parse_owners(statistics)
            store = self._without_deleted_buckets(store, store.zone, measured_ids=usages.keys())
        except NasError as error:
            usages = {bucket.id: bucket.usage for bucket in previous.buckets if bucket.usage is not None}
            store = replace(store, usage_error=str(error))
        buckets = (
            replace(bucket, usage=usages.get(bucket.id), owner=bucket.owner or owners.get(bucket.id, ""))
            for bucket in store.buckets
        )
        return replace(store, buckets=tuple(buckets))

    def _without_deleted_buckets(self, store: ObjectStore, zone: Zone, measured_ids: Collection[str]) -> ObjectStore:
        """Tell a bucket that was deleted since the listing from one whose index cannot be read."""
        unmeasured = {bucket.name for bucket in store.buckets if bucket.id not in measured_ids}
        if not unmeasured:
            return store
        remaining = self.metadata([zone.name], users=(), buckets=sorted(unmeasured)).buckets
        deleted = unmeasured.difference(bucket.name for bucket in remaining)
        return replace(store, buckets=tuple(bucket for bucket in store.buckets if bucket.name not in deleted))


def _set_probe_account_aside(store: ObjectStore) -> ObjectStore:
    bucket = next((bucket for bucket in store.buckets_of(PROBE_NAME) if bucket.name == PROBE_NAME), None)
    return replace(
        store,
        users=tuple(user for user in store.users if user.id != PROBE_NAME),
        buckets=tuple(other for other in store.buckets if other is not bucket),
        probe_user=store.user(PROBE_NAME),
        probe_bucket=bucket,
    )


def _check_pools_respond(state: CephState) -> None:
    if pools := blocked_pools(state):
        raise ServiceDown(_("Ceph blocks I/O to {pools}").format(pools=", ".join(pools)))
