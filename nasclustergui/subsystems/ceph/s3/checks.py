"""The preconditions and postconditions of the plans for users, keys and buckets."""

from collections.abc import Mapping
from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.errors import NasError, NotFound, PlanOutdated
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.s3.model import Bucket, ObjectStore, S3User
from nasclustergui.subsystems.ceph.s3.read import ObjectStoreReader
from nasclustergui.subsystems.ceph.s3.settings import bucket_settings, rule_settings, user_settings
from nasclustergui.subsystems.ceph.verification import describe_differences, does_not_exist_text, still_exists_text

_TIMEOUT = 60.0  # Seconds


def _reader(manager: CephManager, step: Step, job: Job) -> ObjectStoreReader:
    return ObjectStoreReader(manager.nodes[step.node], manager.client.profile, job, _TIMEOUT)


def _read(reader: ObjectStoreReader, zone: str, *, user: str = "", bucket: str = "") -> ObjectStore:
    store = reader.metadata([zone], users=[user] if user else [], buckets=[bucket] if bucket else [])
    if store.zone is None or store.zone.name != zone:
        raise NotFound(does_not_exist_text(zone))
    return store


@dataclass(frozen=True)
class _UserCheck(Check[CephManager]):
    zone: str
    user: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        user = _read(_reader(manager, step, job), self.zone, user=self.user).user(self.user)
        return does_not_exist_text(self.user) if user is None else self.compare(user)

    def compare(self, user: S3User) -> str:
        raise NotImplementedError


@dataclass(frozen=True)
class UserHas(_UserCheck, postcondition="s3.user_has"):
    settings: Mapping[str, str]

    def compare(self, user: S3User) -> str:
        return describe_differences(self.settings, user_settings(user))


@dataclass(frozen=True)
class KeyPresent(_UserCheck, postcondition="s3.key_present"):
    """A key that the plan creates. Its secret is shown when the plan has ended."""

    key_id: str

    def compare(self, user: S3User) -> str:
        return "" if any(key.id == self.key_id for key in user.keys) else does_not_exist_text(self.key_id)


@dataclass(frozen=True)
class KeyAbsent(_UserCheck, postcondition="s3.key_absent"):
    key_id: str

    def compare(self, user: S3User) -> str:
        return still_exists_text(self.key_id) if any(key.id == self.key_id for key in user.keys) else ""


@dataclass(frozen=True)
class UserAbsent(Check[CephManager], postcondition="s3.user_absent"):
    zone: str
    user: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        store = _read(_reader(manager, step, job), self.zone, user=self.user)
        return still_exists_text(self.user) if store.users else ""


@dataclass(frozen=True)
class _BucketCheck(Check[CephManager]):
    zone: str
    bucket: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        bucket = _read(_reader(manager, step, job), self.zone, bucket=self.bucket).bucket(self.bucket)
        return does_not_exist_text(self.bucket) if bucket is None else self.compare(bucket)

    def compare(self, bucket: Bucket) -> str:
        raise NotImplementedError


@dataclass(frozen=True)
class BucketHas(_BucketCheck, postcondition="s3.bucket_has"):
    settings: Mapping[str, str]

    def compare(self, bucket: Bucket) -> str:
        expected = dict(self.settings)
        if not bucket.owner and not bucket.is_unreadable:  # What a user of an account creates belongs to the account.
            expected.pop("owner", None)
        return describe_differences(expected, bucket_settings(bucket))


@dataclass(frozen=True)
class RuleIs(_BucketCheck, postcondition="s3.rule_is"):
    """The bucket has the rule with these settings. Without settings, it does not have the rule."""

    rule: str
    settings: Mapping[str, str]

    def compare(self, bucket: Bucket) -> str:
        rule = bucket.rule(self.rule)
        if rule is None:
            return does_not_exist_text(self.rule) if self.settings else ""
        return describe_differences(self.settings, rule_settings(rule)) if self.settings else still_exists_text(rule.id)


@dataclass(frozen=True)
class BucketAbsent(Check[CephManager], postcondition="s3.bucket_absent"):
    zone: str
    bucket: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        store = _read(_reader(manager, step, job), self.zone, bucket=self.bucket)
        return still_exists_text(self.bucket) if store.buckets else ""


@dataclass(frozen=True)
class BucketEmpty(Check[CephManager], precondition="s3.bucket_empty"):
    zone: str
    bucket: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        reader = _reader(manager, step, job)
        zone = _read(reader, self.zone).zone
        usages = reader.usages(zone, self.bucket).values() if zone else ()
        if usages and not any(usage.objects for usage in usages):
            return ""
        return _("Bucket {bucket} is not empty.").format(bucket=self.bucket)

    def refusal(self, difference: str) -> NasError:
        return PlanOutdated(difference, hint=_("Noncurrent versions and unfinished uploads count too."))
