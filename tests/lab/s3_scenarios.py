"""The tests of S3 users and buckets that run against each Ceph release. A real gateway and boto3 judge them."""

import json

import pytest

from nasclustergui.core.errors import InvalidInput, PlanOutdated
from nasclustergui.core.undo import undo_plan
from nasclustergui.subsystems.ceph.s3 import user_plans
from nasclustergui.subsystems.ceph.s3.bucket_plans import (
    BucketChanges,
    BucketSpec,
    plan_change_bucket,
    plan_create_bucket,
    plan_delete_bucket,
)
from nasclustergui.subsystems.ceph.s3.model import ExpiryRule, PublicAccess, Quota, Retention, RetentionMode, Versioning
from nasclustergui.subsystems.ceph.s3.rule_plans import plan_delete_rule, plan_set_rule
from nasclustergui.subsystems.ceph.s3.steps import QuotaChange
from tests.lab.s3_admin import ENDPOINT, S3Admin, md5_argument, refusal_of, s3_client

MIB = 1 << 20


def check_keys_and_suspension(admin: S3Admin) -> None:
    first_id, first = admin.create_user("scanner")
    admin.run(plan_create_bucket, BucketSpec("scans", "scanner"))
    first.put_object(Bucket="scans", Key="page", Body=b"one")

    second_id, second = admin.run_for_key(user_plans.plan_rotate_key, first_id)
    assert refusal_of(first.list_buckets) == "InvalidAccessKeyId"
    assert second.get_object(Bucket="scans", Key="page")["Body"].read() == b"one"

    admin.run(user_plans.plan_suspend_user, "scanner")
    assert refusal_of(second.list_buckets) == "UserSuspended"
    assert admin.state().object_store.bucket("scans").is_suspended
    admin.run(user_plans.plan_enable_user, "scanner")
    second.put_object(Bucket="scans", Key="page", Body=b"two")

    _third_id, third = admin.run_for_key(user_plans.plan_create_key, "scanner")
    admin.run(user_plans.plan_revoke_key, second_id)
    assert refusal_of(second.list_buckets) == "InvalidAccessKeyId"

    changes = user_plans.UserChanges(display_name="-Büro “3”", email="Scans@Example.org", max_buckets=1)
    admin.run(user_plans.plan_change_user, "scanner", changes)
    assert refusal_of(third.create_bucket, Bucket="second") == "TooManyBuckets"
    admin.run(user_plans.plan_change_user, "scanner", user_plans.UserChanges(email="other@example.org"))
    with pytest.raises(InvalidInput, match="still owns buckets: scans"):
        admin.plan(user_plans.plan_delete_user, "scanner")
    admin.run(plan_delete_bucket, "scans", purge=True)
    admin.run(user_plans.plan_delete_user, "scanner")
    assert refusal_of(third.list_buckets) == "InvalidAccessKeyId"


def check_quotas(admin: S3Admin) -> None:
    _key_id, client = admin.create_user("camera")
    admin.run(plan_create_bucket, BucketSpec("clips", "camera", settings=BucketChanges(quota=QuotaChange(2 * MIB))))
    client.put_object(Bucket="clips", Key="full", Body=bytes(2 * MIB))
    assert refusal_of(client.put_object, Bucket="clips", Key="more", Body=b"x") == "QuotaExceeded"
    assert admin.problem_titles() == ["Buckets refuse uploads: clips"]

    admin.run(plan_change_bucket, "clips", BucketChanges(quota=QuotaChange(max_bytes=0)))
    client.put_object(Bucket="clips", Key="more", Body=b"x")
    limit = admin.run(user_plans.plan_change_user, "camera", user_plans.UserChanges(quota=QuotaChange(max_objects=2)))
    admin.radosgw_admin("user", "stats", "--uid=camera", "--sync-stats")  # The gateway does this every 3 minutes.
    assert refusal_of(client.put_object, Bucket="clips", Key="third", Body=b"x") == "QuotaExceeded"
    assert admin.problem_titles() == ["S3 users cannot upload: camera"]
    admin.execute(undo_plan(limit))
    client.put_object(Bucket="clips", Key="third", Body=b"x")
    assert admin.problem_titles() == []


def check_object_lock(admin: S3Admin) -> None:
    _key_id, client = admin.create_user("archivist")
    retention = Retention(RetentionMode.COMPLIANCE, days=3)
    admin.run(plan_create_bucket, BucketSpec("vault", "archivist", True, BucketChanges(retention=retention)))
    planned_while_empty = admin.plan(plan_delete_bucket, "vault", purge=True)
    version = client.put_object(Bucket="vault", Key="ledger", Body=b"2026", **md5_argument(b"2026"))["VersionId"]
    deletion = {"Bucket": "vault", "Key": "ledger", "VersionId": version, "BypassGovernanceRetention": True}
    assert refusal_of(client.delete_object, **deletion) == "AccessDenied"
    with pytest.raises(InvalidInput, match="has object lock"):
        admin.plan(plan_delete_bucket, "vault", purge=True)
    with pytest.raises(PlanOutdated, match="not empty"):
        admin.execute(planned_while_empty)
    admin.run(plan_change_bucket, "vault", BucketChanges(retention=Retention(RetentionMode.COMPLIANCE, days=0)))
    assert "Rule" not in client.get_object_lock_configuration(Bucket="vault")["ObjectLockConfiguration"]
    assert client.get_object(Bucket="vault", Key="ledger")["Body"].read() == b"2026"


def check_versioning_and_rules(admin: S3Admin) -> None:
    _key_id, client = admin.create_user("logger")
    admin.run(plan_create_bucket, BucketSpec("logs", "logger", settings=BucketChanges(versioning=True)))
    assert client.get_bucket_versioning(Bucket="logs")["Status"] == "Enabled"
    tagged = {
        "ID": "tagged",
        "Filter": {"And": {"Prefix": "tmp/", "Tags": [{"Key": "keep", "Value": "no"}]}},
        "Status": "Enabled",
        "Expiration": {"Days": 2},
    }
    client.put_bucket_lifecycle_configuration(Bucket="logs", LifecycleConfiguration={"Rules": [tagged]})
    [stored] = admin.radosgw_admin("lc", "get", "--bucket=logs")["rule_map"]
    rule = ExpiryRule("old <logs>", prefix="ä&b/", days=30, noncurrent_days=7, multipart_days=1)
    admin.run(plan_set_rule, "logs", rule, is_new=True)
    rules = {each["ID"]: each for each in client.get_bucket_lifecycle_configuration(Bucket="logs")["Rules"]}
    assert stored in admin.radosgw_admin("lc", "get", "--bucket=logs")["rule_map"]
    assert rules[rule.id]["Expiration"] == {"Days": 30}
    assert rules[rule.id]["NoncurrentVersionExpiration"] == {"NoncurrentDays": 7}
    foreign = ExpiryRule("tagged", prefix="tmp/", days=2, has_other_settings=True)
    assert set(admin.state().object_store.bucket("logs").rules) == {rule, foreign}
    for rule_id in rules:
        admin.run(plan_delete_rule, "logs", rule_id)
    assert refusal_of(client.get_bucket_lifecycle_configuration, Bucket="logs") == "NoSuchLifecycleConfiguration"
    admin.run(plan_change_bucket, "logs", BucketChanges(versioning=False))
    assert client.get_bucket_versioning(Bucket="logs")["Status"] == "Suspended"
    admin.run(plan_delete_bucket, "logs")
    assert client.list_buckets()["Buckets"] == []


def check_foreign_users_and_public_buckets(admin: S3Admin) -> None:
    """What others have made with radosgw-admin and boto3 is read as radosgw-admin and an anonymous client see it."""
    user = admin.radosgw_admin("user", "create", "--tenant=club", "--uid=web", "--display-name=Web", "--max-buckets=9")
    admin.radosgw_admin("subuser", "create", "--uid=club$web", "--subuser=swift", "--access=read", "--gen-secret")
    admin.radosgw_admin("quota", "set", "--quota-scope=bucket", "--uid=club$web", "--max-objects=50")
    admin.radosgw_admin("quota", "enable", "--quota-scope=bucket", "--uid=club$web")
    [key] = user["keys"]
    client = s3_client(key["access_key"], key["secret_key"])
    client.create_bucket(Bucket="by-acl", ACL="public-read")
    client.create_bucket(Bucket="by-policy")
    client.create_bucket(Bucket="private", ObjectLockEnabledForBucket=True)
    statement = {"Effect": "Allow", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::by-policy/*"}
    client.put_bucket_policy(Bucket="by-policy", Policy=json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
    lock = {"ObjectLockEnabled": "Enabled", "Rule": {"DefaultRetention": {"Mode": "GOVERNANCE", "Years": 2}}}
    client.put_object_lock_configuration(Bucket="private", ObjectLockConfiguration=lock)

    def anonymous_status(path: str, *options: str) -> str:
        command = ("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", *options, f"{ENDPOINT}/club:{path}")
        return admin.lab.exec(1, *command).stdout

    assert [anonymous_status(name) for name in ("by-acl", "private")] == ["200", "403"]
    assert [anonymous_status(f"{name}/x", "-XPUT", "-dxyz") for name in ("by-acl", "by-policy")] == ["403", "200"]
    store = admin.state().object_store
    buckets = {bucket.name: bucket for bucket in store.buckets_of("club$web")}
    assert {name: bucket.public_access for name, bucket in buckets.items()} == {
        "club/by-acl": PublicAccess.READ,
        "club/by-policy": PublicAccess.WRITE,
        "club/private": PublicAccess.NONE,
    }
    assert (buckets["club/by-policy"].usage.objects, buckets["club/by-policy"].usage.stored_bytes) == (1, 3)
    assert buckets["club/private"].retention == Retention(RetentionMode.GOVERNANCE, days=730)
    assert store.quota_of_bucket(buckets["club/private"]) == Quota(max_objects=50)
    listed = store.user("club$web")
    assert (listed.display_name, listed.max_buckets, [each.id for each in listed.keys]) == (
        "Web",
        9,
        [key["access_key"]],
    )
    assert "Anyone can write to these buckets: club/by-policy" in admin.problem_titles()

    admin.run(plan_change_bucket, "club/by-acl", BucketChanges(versioning=True, quota=QuotaChange(MIB)))
    assert admin.state().object_store.bucket("club/by-acl").versioning is Versioning.ENABLED
    admin.run(plan_delete_bucket, "club/by-policy", purge=True)


SCENARIOS = (
    check_keys_and_suspension,
    check_quotas,
    check_object_lock,
    check_versioning_and_rules,
    check_foreign_users_and_public_buckets,
)
