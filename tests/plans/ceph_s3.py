"""Example plans for S3 users, keys, buckets and expiry rules."""

from collections.abc import Iterator

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.ceph.s3 import bucket_plans, rule_plans, user_plans
from nasclustergui.subsystems.ceph.s3.bucket_plans import BucketChanges, BucketSpec
from nasclustergui.subsystems.ceph.s3.model import ExpiryRule, Retention, RetentionMode
from nasclustergui.subsystems.ceph.s3.steps import QuotaChange
from tests.recorded.ceph_states import GIB
from tests.recorded.ceph_troubles.s3 import WEB_KEY, with_store

CLUSTER = "office"
NEW_KEY = "B5T0WQ8ZC2XK7M1RJ9HE"


def examples() -> Iterator[Plan]:
    state = with_store()
    quota = QuotaChange(max_bytes=50 * GIB)
    yield user_plans.plan_create_user(state, user_plans.UserSpec("scanner"), NEW_KEY, CLUSTER)
    yield user_plans.plan_change_user(state, "web", user_plans.UserChanges(max_buckets=5, quota=quota), CLUSTER)
    yield user_plans.plan_suspend_user(state, "web", CLUSTER)
    yield user_plans.plan_enable_user(state, "former", CLUSTER)
    yield user_plans.plan_delete_user(state, "former", CLUSTER)
    yield user_plans.plan_create_key(state, "web", NEW_KEY, CLUSTER)
    yield user_plans.plan_rotate_key(state, WEB_KEY, NEW_KEY, CLUSTER)
    yield user_plans.plan_revoke_key(state, WEB_KEY, CLUSTER)
    settings = BucketChanges(retention=Retention(RetentionMode.GOVERNANCE, days=7), quota=quota)
    yield bucket_plans.plan_create_bucket(state, BucketSpec("new", "web", object_lock=True, settings=settings), CLUSTER)
    yield bucket_plans.plan_change_bucket(state, "downloads", BucketChanges(versioning=True, quota=quota), CLUSTER)
    yield bucket_plans.plan_delete_bucket(state, "staging", CLUSTER)
    yield bucket_plans.plan_delete_bucket(state, "downloads", CLUSTER, purge=True)
    yield rule_plans.plan_set_rule(state, "downloads", ExpiryRule("old", days=30), CLUSTER, is_new=True)
    yield rule_plans.plan_delete_rule(state, "archive", "old-versions", CLUSTER)
