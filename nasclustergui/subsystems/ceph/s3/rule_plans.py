"""Plans that set and delete the expiry rules of a bucket. Its other lifecycle rules are kept."""

from collections.abc import Iterator

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.object_storage import bucket_resource, bucket_settings_resource
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3 import requests
from nasclustergui.subsystems.ceph.s3.bucket_plans import MAX_DAYS
from nasclustergui.subsystems.ceph.s3.checks import RuleIs
from nasclustergui.subsystems.ceph.s3.model import Bucket, ExpiryRule, Versioning
from nasclustergui.subsystems.ceph.s3.settings import rule_settings
from nasclustergui.subsystems.ceph.s3.steps import settings_text
from nasclustergui.subsystems.ceph.s3.texts import days_text
from nasclustergui.subsystems.ceph.s3.validation import check_plain_text, require_bucket, require_zone
from nasclustergui.subsystems.ceph.validation import check_range


def require_rule(bucket: Bucket, rule_id: str) -> ExpiryRule:
    rule = bucket.rule(rule_id)
    if rule is None:
        raise NotFound(
            _("Bucket {bucket} has no rule “{rule}”.").format(bucket=bucket.name, rule=rule_id), field="rule"
        )
    return rule


@rebuildable_from_fresh_state
def plan_set_rule(state: CephState, name: str, rule: ExpiryRule, cluster: str, *, is_new: bool) -> Plan:
    """Plan a new rule, or replace the one with the same ID."""
    bucket = require_bucket(state, name)
    _check_rule(rule)
    existing = bucket.rule(rule.id) if is_new else require_rule(bucket, rule.id)
    if existing == rule:
        raise AlreadyInEffect(_("{name} already has these settings.").format(name=rule.id))
    if existing and is_new:
        raise NameTaken(_("The rule {rule} already exists.").format(rule=rule.id), field="rule")
    if existing and existing.has_other_settings:
        text = _("The rule {rule} has settings that would be lost, such as versions to keep, sizes or tags.").format(
            rule=rule.id
        )
        raise InvalidInput(text, hint=_("Change it with an S3 client."))
    deletes_data = rule.is_enabled and bool(rule.days or rule.noncurrent_days)
    title = _("Set the expiry rule {rule} of {bucket}").format(rule=rule.id, bucket=name)
    step = requests.request_step(
        state,
        title,
        bucket,
        ("set-rule", f"--rule={rule.id}"),
        body=requests.rule_xml(rule),
        risk=Risk.DESTRUCTIVE if deletes_data else Risk.SAFE,
    )
    settings = rule_settings(rule)
    is_set = RuleIs(require_zone(state).name, name, rule.id, settings).as_postcondition(
        settings_text(rule.id, settings)
    )
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step.with_postconditions(is_set),),
        consequences=tuple(_consequences(bucket, rule)) if rule.is_enabled else (),
        undo_text=_("Delete the rule. That does not restore what has expired."),
        confirmation_name=name,
        locked_resources=(bucket_resource(name) if rule.days else bucket_settings_resource(name),),
        icon="timer",
    )


def _check_rule(rule: ExpiryRule) -> None:
    if not rule.id:
        raise InvalidInput(_("Enter a name."), field="rule")
    check_plain_text(rule.id, field="rule")
    check_plain_text(rule.prefix, field="prefix")
    periods = {"days": rule.days, "noncurrent_days": rule.noncurrent_days, "multipart_days": rule.multipart_days}
    for field, days in periods.items():
        check_range(days, low=0, high=MAX_DAYS, label=_("Days"), field=field)
    if not any(periods.values()):
        raise InvalidInput(_("Enter at least one number of days."))


def _consequences(bucket: Bucket, rule: ExpiryRule) -> Iterator[Consequence]:
    scope = _("This applies to all objects, also to existing ones.")
    if rule.prefix:
        scope = _("This applies to the objects whose names start with “{prefix}”, also to existing ones.")
    scope = scope.format(prefix=rule.prefix)
    if rule.days and bucket.versioning is Versioning.ENABLED:
        title = _("Objects become noncurrent versions at this age: {time}")
        yield Consequence(Severity.WARN, title.format(time=days_text(rule.days)), scope)
    elif rule.days:
        title = _("Objects are deleted permanently at this age: {time}")
        yield Consequence(Severity.CRITICAL, title.format(time=days_text(rule.days)), scope)
    if rule.noncurrent_days:
        title = _("Versions are deleted permanently once they have been noncurrent for this time: {time}")
        yield Consequence(Severity.WARN, title.format(time=days_text(rule.noncurrent_days)), scope)
    if rule.prefix.startswith("/") or "*" in rule.prefix:
        text = _("Object names rarely start with “/”, and “*” is no wildcard.")
        yield Consequence(Severity.WARN, _("The prefix may match nothing"), text)
    yield Consequence(Severity.INFO, _("By default, the gateways apply the rules once a day, between 00:00 and 06:00"))


@rebuildable_from_fresh_state
def plan_delete_rule(state: CephState, name: str, rule_id: str, cluster: str) -> Plan:
    bucket = require_bucket(state, name)
    require_rule(bucket, rule_id)
    title = _("Delete the expiry rule {rule} of {bucket}").format(rule=rule_id, bucket=name)
    step = requests.request_step(state, title, bucket, ("delete-rule", f"--rule={rule_id}"))
    is_gone = RuleIs(require_zone(state).name, name, rule_id, settings={})
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step.with_postconditions(is_gone.as_postcondition(_("{name} no longer exists").format(name=rule_id))),),
        undo_text=_("Create the rule again."),
        locked_resources=(bucket_settings_resource(name),),
        icon="trash-2",
    )
