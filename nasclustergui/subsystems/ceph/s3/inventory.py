"""List the users and buckets in the background."""

from dataclasses import replace

from nasclustergui.core.job import Job
from nasclustergui.subsystems.ceph.listing import BackgroundListing, ListingContext
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3.model import ObjectStore
from nasclustergui.subsystems.ceph.s3.read import PATIENT_TIMEOUT, ObjectStoreReader

FOREGROUND_TIMEOUT = 15.0  # Seconds for each command, while `status` or a plan is waiting


class ObjectStoreInventory(BackgroundListing[ObjectStore]):
    def list_now(self, state: CephState, job: Job) -> ObjectStore:
        timeout = PATIENT_TIMEOUT if self.is_in_background(job) else FOREGROUND_TIMEOUT
        reader = ObjectStoreReader(self.context.nodes[state.admin_node], state.profile, job, timeout)
        return reader.list_all(state, self.value or ObjectStore())

    def merge(self, state: CephState, value: ObjectStore) -> CephState:
        return replace(state, object_store=value)

    def has_failed(self, value: ObjectStore) -> bool:
        return bool(value.error or value.usage_error)


def create_listing(context: ListingContext) -> ObjectStoreInventory:
    return ObjectStoreInventory(context)
