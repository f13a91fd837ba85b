"""Plans that create, change and delete buckets."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import partial

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.object_storage import bucket_resource, bucket_settings_resource
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3 import commands, requests
from nasclustergui.subsystems.ceph.s3.checks import BucketAbsent, BucketEmpty, BucketHas
from nasclustergui.subsystems.ceph.s3.missing_pools import missing_pool_problems
from nasclustergui.subsystems.ceph.s3.model import Bucket, Retention, RetentionMode, Usage, Versioning
from nasclustergui.subsystems.ceph.s3.settings import retention_setting
from nasclustergui.subsystems.ceph.s3.steps import PlanPart, QuotaChange, change_quota, join_parts, settings_text
from nasclustergui.subsystems.ceph.s3.texts import days_text, retention_text
from nasclustergui.subsystems.ceph.s3.validation import (
    check_new_bucket_name,
    require_bucket,
    require_user,
    require_zone,
)
from nasclustergui.subsystems.ceph.steps import admin_step
from nasclustergui.subsystems.ceph.validation import check_range

MAX_DAYS = 36500


@dataclass(frozen=True)
class BucketChanges:
    """The settings to change. None keeps one, and a `retention` of 0 days removes the default retention."""

    versioning: bool | None = None
    retention: Retention | None = None
    quota: QuotaChange = field(default_factory=QuotaChange)


@dataclass(frozen=True)
class BucketSpec:
    name: str
    owner: str
    object_lock: bool = False
    settings: BucketChanges = field(default_factory=BucketChanges)


def _has_settings(state: CephState, name: str, settings: Mapping[str, str]) -> Postcondition:
    return BucketHas(require_zone(state).name, name, settings).as_postcondition(settings_text(name, settings))


@rebuildable_from_fresh_state
def plan_create_bucket(state: CephState, spec: BucketSpec, cluster: str) -> Plan:
    """Plan a new bucket, or the remaining steps if its creation was interrupted."""
    require_zone(state)
    check_new_bucket_name(spec.name)
    require_user(state, spec.owner, field="owner")
    tenant, _separator, _user = spec.owner.rpartition("$")
    name = f"{tenant}/{spec.name}" if tenant else spec.name
    if existing := state.object_store.bucket(name):
        part = _finish_creation(state, existing, spec)
    else:
        versioning = Versioning.ENABLED if spec.object_lock else Versioning.OFF
        bucket = Bucket(name, owner=spec.owner, usage=Usage(), versioning=versioning, has_object_lock=spec.object_lock)
        part = join_parts(creation_part(state, bucket), _apply(state, bucket, spec.settings))
    return Plan(
        title=_("Create bucket {bucket}").format(bucket=name),
        cluster=cluster,
        steps=part.steps,
        consequences=sort_by_severity(part.consequences),
        undo_text=_("Delete the bucket."),
        cancel_effect_text=_("If you cancel, create the bucket again to finish the remaining steps."),
        confirmation_name=name,
        locked_resources=(bucket_settings_resource(name),),
        icon="plus",
    )


def creation_part(state: CephState, bucket: Bucket) -> PlanPart:
    owner = require_user(state, bucket.owner)
    if owner.max_buckets < 0 or 0 < owner.max_buckets <= len(state.object_store.buckets_of(owner.id)):
        text = _("{user} may not create further buckets.").format(user=owner.id)
        raise InvalidInput(text, hint=_("Raise the user's bucket limit."), field="owner")
    headers = ("--header=x-amz-bucket-object-lock-enabled:true",) if bucket.has_object_lock else ()
    title = _("Create bucket {bucket}").format(bucket=bucket.name)
    step = requests.request_step(state, title, bucket, ("put", *headers))
    expected = {"owner": bucket.owner, "object_lock": str(int(bucket.has_object_lock))}
    consequences = [Consequence(each.severity, each.title, each.text) for each in missing_pool_problems(state)]
    if bucket.has_object_lock:
        title = _("Object lock and versioning stay on for the life of the bucket")
        consequences.append(Consequence(Severity.INFO, title))
    return PlanPart(
        steps=(step.with_postconditions(_has_settings(state, bucket.name, expected)),),
        consequences=tuple(consequences),
    )


def _finish_creation(state: CephState, bucket: Bucket, spec: BucketSpec) -> PlanPart:
    """Return the steps that an empty bucket still lacks. One that is in use is not changed."""
    taken = NameTaken(
        _("Bucket {bucket} already exists with other settings.").format(bucket=bucket.name), field="bucket"
    )
    if (bucket.owner, bucket.has_object_lock) != (spec.owner, spec.object_lock):
        raise taken
    part = _apply(state, bucket, spec.settings)
    if not part.steps:
        raise AlreadyInEffect(_("Bucket {bucket} already exists.").format(bucket=bucket.name), field="bucket")
    if bucket.usage is None or bucket.usage.objects:
        raise taken
    return part


@rebuildable_from_fresh_state
def plan_change_bucket(state: CephState, name: str, changes: BucketChanges, cluster: str) -> Plan:
    part = _apply(state, require_bucket(state, name), changes)
    if not part.steps:
        raise AlreadyInEffect(_("{name} already has these settings.").format(name=name))
    return Plan(
        title=_("Change bucket {bucket}").format(bucket=name),
        cluster=cluster,
        steps=part.steps,
        consequences=sort_by_severity(part.consequences),
        undo_text=_("Set the previous values again."),
        confirmation_name=name,
        locked_resources=(bucket_settings_resource(name),),
        icon="pencil",
    )


def _apply(state: CephState, bucket: Bucket, changes: BucketChanges) -> PlanPart:
    quota = change_quota(
        state,
        bucket.quota,
        changes.quota,
        default=state.object_store.default_quota_of_bucket(bucket),
        usage=bucket.usage,
        selection=("--quota-scope=bucket", f"--bucket={bucket.name}"),
        has_settings=partial(_has_settings, state, bucket.name),
    )
    return join_parts(
        _change_versioning(state, bucket, changes.versioning),
        _change_retention(state, bucket, changes.retention),
        quota,
    )


def _change_versioning(state: CephState, bucket: Bucket, enable: bool | None) -> PlanPart:
    if enable is None or enable == (bucket.versioning is Versioning.ENABLED):
        return PlanPart()
    if bucket.has_object_lock and not enable:
        raise InvalidInput(_("A bucket with object lock must keep versioning."), field="versioning")
    if enable:
        text = _("An expiry rule can delete them. Versioning can later be suspended, but not turned off.")
        consequence = Consequence(Severity.INFO, _("Overwritten and deleted objects keep using space"), text)
    else:
        text = _("The existing versions are kept.")
        consequence = Consequence(
            Severity.WARN, _("Overwriting or deleting a new object can no longer be undone"), text
        )
    step = requests.request_step(
        state,
        _("Enable versioning") if enable else _("Suspend versioning"),
        bucket,
        ("put", "--subresource=versioning"),
        body=requests.versioning_xml(enable=enable),
        risk=Risk.SAFE if enable else Risk.CAUTION,
    )
    expected = {"versioning": (Versioning.ENABLED if enable else Versioning.SUSPENDED).value}
    return PlanPart((step.with_postconditions(_has_settings(state, bucket.name, expected)),), (consequence,))


def _change_retention(state: CephState, bucket: Bucket, change: Retention | None) -> PlanPart:
    retention = change if change and change.days else None
    if change is None or retention == bucket.retention:
        return PlanPart()
    if not bucket.has_object_lock:
        hint = _("Object lock can only be chosen when a bucket is created.")
        raise InvalidInput(_("Bucket {bucket} has no object lock.").format(bucket=bucket.name), hint=hint, field="days")
    check_range(change.days, low=0, high=MAX_DAYS, label=_("Days"), field="days")
    title = _("Set the default retention to {retention}").format(retention=retention_text(change))
    is_compliance = retention is not None and retention.mode is RetentionMode.COMPLIANCE
    step = requests.request_step(
        state,
        title if retention else _("Remove the default retention"),
        bucket,
        ("put", "--subresource=object-lock"),
        body=requests.object_lock_xml(retention),
        risk=Risk.DESTRUCTIVE if is_compliance else Risk.CAUTION,
    )
    is_set = _has_settings(state, bucket.name, {"retention": retention_setting(retention)})
    return PlanPart((step.with_postconditions(is_set),), (_retention_consequence(retention),))


def _retention_consequence(retention: Retention | None) -> Consequence:
    if retention is None:
        text = _("Versions that are locked stay locked.")
        return Consequence(Severity.WARN, _("New versions are no longer locked by default"), text)
    title = _("Each new version is locked for this time: {time}").format(time=days_text(retention.days))
    if retention.mode is RetentionMode.COMPLIANCE:
        text = _("No S3 user can delete it or shorten that time. Existing versions are not affected.")
    else:
        text = _("The owner's keys can bypass the lock on request. Existing versions are not affected.")
    return Consequence(Severity.WARN, title, text)


@rebuildable_from_fresh_state
def plan_delete_bucket(state: CephState, name: str, cluster: str, *, purge: bool = False) -> Plan:
    """Plan the deletion of an empty bucket or, with `purge`, of a bucket with all its objects."""
    bucket = require_bucket(state, name)
    zone = require_zone(state)
    is_known_empty = bucket.usage is not None and not bucket.usage.objects
    if purge and bucket.has_object_lock and not is_known_empty:
        text = _("Bucket {bucket} has object lock, which radosgw-admin would ignore.").format(bucket=name)
        raise InvalidInput(text, hint=_("Delete its versions with an S3 client once their retention has ended."))
    if not purge and bucket.usage is not None and bucket.usage.objects:
        hint = _("Empty it first, or delete it with its objects (--purge-objects).")
        raise InvalidInput(_("Bucket {bucket} is not empty.").format(bucket=name), hint=hint, field="purge")
    purges = purge and not bucket.has_object_lock
    title = _("Delete bucket {bucket}").format(bucket=name)
    arguments = ("bucket", "rm", f"--bucket={name}", *(("--purge-objects",) if purges else ()))
    command = commands.admin(state.profile, zone, *arguments)
    step = admin_step(state, title, replace(command, timeout=None) if purges else command, risk=Risk.DESTRUCTIVE)
    is_gone = BucketAbsent(zone.name, name).as_postcondition(_("{name} no longer exists").format(name=name))
    if purges:
        text = _("That includes noncurrent versions. The gateways free the space within a few hours.")
        consequence = Consequence(Severity.CRITICAL, _("All objects in the bucket are lost"), text)
    else:
        step = with_preconditions(step, BucketEmpty(zone.name, name))
        consequence = Consequence(Severity.WARN, _("Its policy and rules are lost, and any user can take its name"))
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step.with_postconditions(is_gone),),
        consequences=(consequence,),
        undo_text=_("The data can only be restored from a backup.") if purges else _("Create the bucket again."),
        cancel_effect_text=_("If you cancel, some of the objects may already be deleted.") if purges else "",
        confirmation_name=name,
        locked_resources=(bucket_resource(name),),
        icon="trash-2",
    )
