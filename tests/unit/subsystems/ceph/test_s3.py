"""What the plans for S3 users and buckets refuse, and how listings, policies and quotas are judged."""

import configparser
import json
import subprocess
from dataclasses import replace
from unittest.mock import Mock
from xml.etree import ElementTree

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import AlreadyInEffect, CommandTimeout, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Risk
from nasclustergui.core.probes import FailureKind, ProbeFailed
from nasclustergui.core.secret import Secret
from nasclustergui.subsystems.ceph.gateways.model import GatewayService
from nasclustergui.subsystems.ceph.model import DaemonKind, Listener, Pool, ServiceDaemon
from nasclustergui.subsystems.ceph.s3 import health, user_plans
from nasclustergui.subsystems.ceph.s3.bucket_plans import (
    BucketChanges,
    BucketSpec,
    plan_change_bucket,
    plan_create_bucket,
    plan_delete_bucket,
)
from nasclustergui.subsystems.ceph.s3.client_settings import client_access, settings_for
from nasclustergui.subsystems.ceph.s3.model import (
    PROBE_NAME,
    AccessKey,
    Bucket,
    ExpiryRule,
    ObjectStore,
    PublicAccess,
    Quota,
    S3User,
    Usage,
)
from nasclustergui.subsystems.ceph.s3.prober import round_trip_probes, run_round_trip
from nasclustergui.subsystems.ceph.s3.public_access import public_access
from nasclustergui.subsystems.ceph.s3.read import ObjectStoreReader
from nasclustergui.subsystems.ceph.s3.rule_plans import plan_set_rule
from nasclustergui.subsystems.ceph.s3.steps import QuotaChange
from nasclustergui.subsystems.ceph.subsystem import CEPH
from tests.plans.ceph_s3 import CLUSTER, NEW_KEY, examples
from tests.recorded.ceph_states import GIB, healthy
from tests.recorded.ceph_troubles.s3 import STORE, TROUBLES, WEB_KEY, with_bucket, with_missing_pool, with_store
from tests.support.platforms import needs_linux


@pytest.mark.parametrize(
    ("statement", "expected"),
    [
        ({"Principal": "*", "Action": "s3:GetObject"}, PublicAccess.READ),
        ({"Principal": {"AWS": ["arn:aws:iam:::user/a", "*"]}, "Action": ["s3:List*"]}, PublicAccess.READ),
        ({"Principal": {"AWS": "*"}, "Action": ["s3:GetObject", "S3:Put*"]}, PublicAccess.WRITE),
        ({"Principal": "*", "NotAction": "s3:GetObject"}, PublicAccess.WRITE),
        ({"NotPrincipal": {"AWS": "arn:aws:iam:::user/a"}, "Action": "s3:GetObject"}, PublicAccess.READ),
        ({"Action": "*", "Condition": {"IpAddress": {"aws:SourceIp": "10.0.0.0/8"}}}, PublicAccess.CONDITIONAL),
        ({"Action": "*", "Condition": {"IpAddress": {"aws:SourceIp": ["0.0.0.0/0"]}}}, PublicAccess.WRITE),
        ({"Action": "*", "Condition": {"NotIpAddress": {"aws:SourceIp": "10.0.0.1"}}}, PublicAccess.WRITE),
        ({"Action": "*", "Condition": {"Bool": {"aws:SecureTransport": "true"}}}, PublicAccess.WRITE),
        ({"Action": "s3:Get*", "Condition": {"StringLike": {"aws:Referer": "a"}}}, PublicAccess.READ),
        ({"Principal": {"AWS": "arn:aws:iam:::user/a"}, "Action": "*"}, PublicAccess.NONE),
        ({"Effect": "Deny", "Principal": "*", "Action": "*"}, PublicAccess.NONE),
        ({"Principal": "*", "Action": 7}, PublicAccess.UNKNOWN),
    ],
)
def test_policy_is_judged(statement: dict[str, object], expected: PublicAccess) -> None:
    statement = {"Effect": "Allow", **statement}
    for statements in (statement, [statement]):
        assert public_access(0, json.dumps({"Statement": statements})) is expected


def test_acl_counts_even_if_the_policy_cannot_be_parsed() -> None:
    assert [public_access(permissions, "{ // comment") for permissions in (0, 1, 15)] == [
        PublicAccess.UNKNOWN,
        PublicAccess.READ,
        PublicAccess.WRITE,
    ]


def test_quota_is_full_when_no_object_fits() -> None:
    assert Quota(max_bytes=10_000).used_fraction(Usage(5000, 8192, 2)) == 1
    assert Quota(max_objects=0).used_fraction(Usage()) == 1
    assert Quota(max_bytes=GIB, max_objects=4).used_fraction(Usage(1, 4096, 3)) == 0.75
    assert Quota(max_bytes=GIB).used_fraction(None) is None


def test_problems_name_their_bucket_or_user() -> None:
    found = {what: [(each.severity, each.title) for each in health.problems(state)] for what, state in TROUBLES.items()}
    assert found["a bucket is at its quota"] == [(Severity.CRITICAL, "Buckets refuse uploads: downloads")]
    assert found["an S3 user is near its quota"] == [
        (Severity.WARN, "S3 users have almost reached their quota: backup")
    ]
    assert all(found.values())
    assert not list(health.problems(with_store()))
    [inherited] = health.problems(with_store(bucket_quota=Quota(max_objects=1000)))
    assert inherited.title == "Buckets refuse uploads: archive"


def test_pool_that_cannot_be_created_is_reported() -> None:
    assert not list(health.problems(with_missing_pool()))
    for state, setting in (
        (with_missing_pool(pg_num=4096), "mon_max_pg_per_osd"),
        (with_missing_pool(pgp_num=256), "osd_pool_default_pgp_num"),
    ):
        [problem] = health.problems(state)
        assert setting in problem.advice[0]
        plan = plan_create_bucket(state, BucketSpec("new", "web"), CLUSTER)
        assert [consequence.title for consequence in plan.consequences] == [problem.title]


def test_zones_that_are_not_listed_are_named() -> None:
    state = TROUBLES["a second S3 zone is served"]
    [problem] = health.problems(state)
    assert problem.title.endswith("not monitored: attic")
    with pytest.raises(NotFound) as caught:
        user_plans.plan_revoke_key(state, "ELSEWHERE", CLUSTER)
    assert "attic" in caught.value.hint


def test_default_quota_is_part_of_quota_changes() -> None:
    state = with_store(bucket_quota=Quota(max_bytes=GIB), user_quota=Quota(max_bytes=900 * GIB))
    removal = QuotaChange(max_bytes=0)
    with pytest.raises(InvalidInput, match="is a default"):
        plan_change_bucket(state, "staging", BucketChanges(quota=removal), CLUSTER)
    with pytest.raises(InvalidInput, match="is a default"):
        user_plans.plan_change_user(state, "web", user_plans.UserChanges(quota=removal), CLUSTER)
    plan = plan_change_bucket(state, "staging", BucketChanges(quota=QuotaChange(max_objects=5)), CLUSTER)
    assert f"--max-size={GIB} --max-objects=5" in str(plan.steps[0].command)
    plan = plan_change_bucket(state, "downloads", BucketChanges(quota=removal), CLUSTER)
    assert [consequence.title for consequence in plan.consequences] == [
        "Uploads stop, because this quota has already been reached",
        "The default quota of 1.0\xa0GiB then applies",
    ]


def reader_answering(*answers: object) -> tuple[ObjectStoreReader, Mock]:
    node = Mock(**{"run.side_effect": answers})
    return ObjectStoreReader(node, healthy().profile, Job("read")), node


def test_nothing_runs_on_a_cluster_without_gateways() -> None:
    reader, node = reader_answering()
    assert reader.list_all(healthy(), STORE) == ObjectStore(is_loaded=True)
    node.run.assert_not_called()


def test_failed_listing_keeps_the_last_one_and_blocks_plans() -> None:
    state = replace(with_store(), pools=(Pool(9, ".rgw.root"),))
    for answer in (CommandTimeout("node1", "It timed out."), Result(0, "ceph version 19.2.0"), Result(0, '{"zone"')):
        store = reader_answering(answer)[0].list_all(state, STORE)
        assert store.error
        assert store.buckets == STORE.buckets
        with pytest.raises(InvalidInput, match="have not been read"):
            plan_create_bucket(replace(state, object_store=store), BucketSpec("new", "web"), CLUSTER)


@pytest.mark.parametrize(
    "name", ["ab", "Upper", "a..b", "-a-b", "a_b", "a.-b", "192.0.2.1", "a" * 64, "admin", "abc\n"]
)
def test_invalid_bucket_name_is_refused(name: str) -> None:
    with pytest.raises(InvalidInput) as caught:
        plan_create_bucket(with_store(), BucketSpec(name, "web"), CLUSTER)
    assert caught.value.field == "bucket"


@pytest.mark.parametrize("name", ["", "-x", "a b", "t$u", "a:b", "anonymous", "web.buckets"])
def test_invalid_user_name_is_refused(name: str) -> None:
    with pytest.raises(InvalidInput):
        user_plans.plan_create_user(with_store(), user_plans.UserSpec(name), NEW_KEY, CLUSTER)


def test_email_address_is_not_removed_on_ceph_18_which_would_ignore_it() -> None:
    state = with_store(users=(replace(STORE.users[2], email="web@example.org"),))
    removal = user_plans.UserChanges(email="")
    with pytest.raises(InvalidInput, match="not remove it"):
        user_plans.plan_change_user(state, "web", removal, CLUSTER)
    [step] = user_plans.plan_change_user(replace(state, versions=("16.2.15",)), "web", removal, CLUSTER).steps
    assert "--email=" in step.command.argv


def test_interrupted_creation_is_finished_but_a_used_bucket_is_not_changed() -> None:
    settings = BucketChanges(quota=QuotaChange(GIB))
    plan = plan_create_bucket(with_store(), BucketSpec("staging", "web", settings=settings), CLUSTER)
    assert [step.title for step in plan.steps] == ["Set the quota to 1.0\N{NO-BREAK SPACE}GiB", "Enable the quota"]
    with pytest.raises(AlreadyInEffect):
        plan_create_bucket(with_store(), BucketSpec("staging", "web"), CLUSTER)
    for spec in (BucketSpec("downloads", "web", settings=settings), BucketSpec("staging", "backup")):
        with pytest.raises(NameTaken):
            plan_create_bucket(with_store(), spec, CLUSTER)


def test_bucket_of_unknown_size_is_only_deleted_if_it_proves_empty() -> None:
    [step] = plan_delete_bucket(with_bucket("downloads", usage=None), "downloads", CLUSTER).steps
    assert step.precondition == "s3.bucket_empty"
    with pytest.raises(InvalidInput, match="has object lock"):
        plan_delete_bucket(with_bucket("archive", usage=None), "archive", CLUSTER, purge=True)


def test_quota_below_the_usage_is_a_warning() -> None:
    plan = plan_change_bucket(with_store(), "downloads", BucketChanges(quota=QuotaChange(GIB)), CLUSTER)
    assert (plan.risk, plan.consequences[0].severity) == (Risk.CAUTION, Severity.CRITICAL)


def test_rule_is_escaped_and_a_foreign_one_is_not_overwritten() -> None:
    rule = ExpiryRule("<a>", prefix="x&y", days=3)
    [step] = plan_set_rule(with_store(), "staging", rule, CLUSTER, is_new=True).steps
    sent = ElementTree.fromstring(step.command.stdin)
    assert (sent.findtext("ID"), sent.findtext("Filter/Prefix"), step.risk) == ("<a>", "x&y", Risk.DESTRUCTIVE)
    state = with_bucket("staging", rules=(replace(rule, has_other_settings=True),))
    with pytest.raises(InvalidInput, match="would be lost"):
        plan_set_rule(state, "staging", replace(rule, days=9), CLUSTER, is_new=False)


def test_gateway_behind_a_reverse_proxy_is_asked_on_its_own_node() -> None:
    gateway = ServiceDaemon(DaemonKind.GATEWAY, "a", "node3", listeners=(Listener("127.0.0.1", 7480),))
    [step] = plan_create_bucket(replace(with_store(), daemons=(gateway,)), BucketSpec("new", "web"), CLUSTER).steps
    assert step.node == "node3"
    with pytest.raises(InvalidInput, match="No running gateway"):
        plan_create_bucket(replace(with_store(), daemons=()), BucketSpec("new", "web"), CLUSTER)


def test_commands_are_shown_and_exported_unmasked() -> None:
    assert [step.title for plan in examples() for step in plan.steps if step.command.has_secret] == []


@needs_linux("the tools of a node")
def test_no_step_prints_a_user() -> None:
    """`radosgw-admin` prints all secret keys after each change of a user or key."""
    commands = [
        each for plan in examples() for step in plan.steps for each in (step.command, step.undo_command) if each
    ]
    changes = [each.argv for each in commands if each.argv[0] != "python3" and {"user", "key"} & set(each.argv)]
    assert len(changes) > 8
    for argv in changes:
        with_echo = ["echo" if word == "radosgw-admin" else word for word in argv]
        assert subprocess.run(with_echo, capture_output=True, check=True).stdout == b""


def test_round_trips_create_only_what_is_missing_and_remove_it_safely() -> None:
    def titles(state, *, enable):
        steps = CEPH.probe_setup_steps(state, None, None, Job("read"), enable=enable).steps
        assert all(step.risk is Risk.SAFE and step.postconditions for step in steps)
        return [step.title for step in steps]

    user = S3User(PROBE_NAME, keys=(AccessKey("ID", PROBE_NAME),))
    complete = with_store(probe_user=user, probe_bucket=Bucket(PROBE_NAME, owner=PROBE_NAME))
    assert titles(with_store(), enable=True) == [f"Create S3 user {PROBE_NAME}", f"Create bucket {PROBE_NAME}"]
    assert titles(with_store(probe_user=user), enable=True) == [f"Create bucket {PROBE_NAME}"]
    assert titles(complete, enable=False) == [f"Delete bucket {PROBE_NAME}", f"Delete S3 user {PROBE_NAME}"]
    assert titles(complete, enable=True) == titles(with_store(), enable=False) == titles(healthy(), enable=True) == []
    foreign = with_store(buckets=(Bucket(PROBE_NAME, owner="web"),))
    assert titles(foreign, enable=True) == titles(foreign, enable=False) == []


@pytest.mark.parametrize(
    ("timeout", "status", "message", "expected"),
    [
        (4, 3, "The key of the bucket's owner cannot be read.", FailureKind.NO_RESPONSE),
        (10, 3, "The key of the bucket's owner cannot be read.", FailureKind.CANNOT_RUN),
        (10, 1, "Upload: HTTP 403 AccessDenied", FailureKind.PERMISSION),
        (10, 1, "Multipart upload: HTTP 416 InvalidRange", FailureKind.BAD_RESPONSE),
        (10, 1, "Upload, then listing: No response in time", FailureKind.NO_RESPONSE),
    ],
)
def test_round_trip_failure_is_classified(timeout: int, status: int, message: str, expected: FailureKind) -> None:
    [probe] = round_trip_probes(with_store(probe_bucket=Bucket(PROBE_NAME)), Listener("10.0.0.1", 7480), "")
    nodes = {"node1": Mock(**{"run.return_value": Result(status, "", f"{message}\n")})}
    with pytest.raises(ProbeFailed) as caught:
        run_round_trip(nodes, healthy().profile, timeout, Job("probe"), **probe.arguments)
    assert caught.value.kind is expected


@needs_linux("the tools of a node")
def test_client_settings_can_be_parsed() -> None:
    state = replace(with_store(), gateway_service=GatewayService("https://s3.example.org", "PEM"))
    access = client_access(state, "Büro 1", "web", secret=Secret("a/b+c'$x"))
    rclone = configparser.RawConfigParser()
    rclone.read_string(settings_for("rclone", access))
    assert (rclone["B-ro-1"]["access_key_id"], rclone["B-ro-1"]["secret_access_key"]) == (WEB_KEY, "a/b+c'$x")
    script = settings_for("restic", access) + 'echo "$RESTIC_REPOSITORY $AWS_SECRET_ACCESS_KEY"'
    printed = subprocess.run(["sh", "-c", script], capture_output=True, text=True, check=True).stdout
    assert printed == "s3:https://s3.example.org/downloads a/b+c'$x\n"
    assert "a/b" not in repr(access)
    assert "endpoint_url = http://10.0.0.1:7480" in settings_for("aws", client_access(with_store(), CLUSTER, "web"))
