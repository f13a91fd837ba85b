"""The buckets and S3 users that the search finds."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.objects import open_action_id


def search_items(state: CephState) -> Iterator[SearchItem]:
    store = state.object_store
    for bucket in store.buckets:
        keywords = f"ceph s3 {bucket.owner}"
        yield SearchItem(
            bucket.name, open_action_id("buckets", bucket.name), icon="boxes", category=_("Bucket"), keywords=keywords
        )
    for user in store.users:
        keywords = " ".join(("ceph s3", user.display_name, *(key.id for key in user.keys)))
        yield SearchItem(
            user.id, open_action_id("s3-users", user.id), icon="user", category=_("S3 user"), keywords=keywords
        )
