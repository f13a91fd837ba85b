"""The handlers of the `ceph s3` commands that change users, keys, buckets and rules."""

from argparse import Namespace
from collections.abc import Callable
from dataclasses import replace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.session.affected_services import with_affected_backups
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.cli.show import read_state
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3 import bucket_plans, rule_plans, user_plans
from nasclustergui.subsystems.ceph.s3.checks import KeyPresent
from nasclustergui.subsystems.ceph.s3.cli.show import access_json
from nasclustergui.subsystems.ceph.s3.model import ExpiryRule, Retention, RetentionMode
from nasclustergui.subsystems.ceph.s3.new_key import read_new_access
from nasclustergui.subsystems.ceph.s3.steps import QuotaChange
from nasclustergui.subsystems.ceph.s3.validation import require_bucket
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.ceph.validation import parse_quota


def _run(
    session: Session, options: Namespace, make_plan: Callable[..., Plan], *arguments: object, **keywords: object
) -> Exit:
    """Run the plan `make_plan(state, *arguments, cluster name, **keywords)`, and print a key that it creates."""
    state = read_state(session, with_listings=True)
    return _run_plan(session, options, state, make_plan(state, *arguments, session.profile.name, **keywords))


def _run_plan(session: Session, options: Namespace, state: CephState, plan: Plan) -> Exit:
    if plan.step_risk is not Risk.SAFE:
        plan = with_affected_backups(session, plan)
    key = user_plans.created_key(plan)
    return run_plan_command(
        session, plan, options, read_secret_result=partial(_read_new_key, session, state, key) if key else None
    )


def _read_new_key(session: Session, state: CephState, key: KeyPresent) -> tuple[str, dict[str, object]]:
    read = partial(read_new_access, session.require_manager(CEPH), state, key, session.profile.name)
    access = run_query(session, _("Read the secret key"), read)
    lines = (
        f"{_('Access key')}: {access.key_id}",
        f"{_('Secret key')}: {access.secret_text}",
        _("Copy the secret key now. It is not stored, and is not shown again."),
    )
    return "\n".join(lines), {"user": key.user, **access_json(access), "secret_key": access.secret_text}


def _quota_change(options: Namespace) -> QuotaChange:
    max_bytes = None if options.max_bytes is None else parse_quota(options.max_bytes)
    return QuotaChange(max_bytes=max_bytes, max_objects=options.max_objects)


def _nothing_to_change_error() -> InvalidInput:
    return InvalidInput(_("Give at least one setting to change."))


def create_user(session: Session, options: Namespace) -> Exit:
    spec = user_plans.UserSpec(options.user, display_name=options.display_name or "", email=options.email or "")
    return _run(session, options, user_plans.plan_create_user, spec, user_plans.new_key_id())


def change_user(session: Session, options: Namespace) -> Exit:
    changes = user_plans.UserChanges(
        display_name=options.display_name,
        email=options.email,
        max_buckets=options.max_buckets,
        quota=_quota_change(options),
    )
    if changes == user_plans.UserChanges():
        raise _nothing_to_change_error()
    return _run(session, options, user_plans.plan_change_user, options.user, changes)


def suspend_user(session: Session, options: Namespace) -> Exit:
    return _run(session, options, user_plans.plan_suspend_user, options.user)


def enable_user(session: Session, options: Namespace) -> Exit:
    return _run(session, options, user_plans.plan_enable_user, options.user)


def delete_user(session: Session, options: Namespace) -> Exit:
    return _run(session, options, user_plans.plan_delete_user, options.user)


def create_key(session: Session, options: Namespace) -> Exit:
    return _run(session, options, user_plans.plan_create_key, options.user, user_plans.new_key_id())


def rotate_key(session: Session, options: Namespace) -> Exit:
    return _run(session, options, user_plans.plan_rotate_key, options.key, user_plans.new_key_id())


def revoke_key(session: Session, options: Namespace) -> Exit:
    return _run(session, options, user_plans.plan_revoke_key, options.key)


def _bucket_changes(
    options: Namespace, current_mode: RetentionMode = RetentionMode.GOVERNANCE
) -> bucket_plans.BucketChanges:
    if options.retention_mode and options.retention_days is None:
        raise InvalidInput(_("--retention-mode requires --retention-days."))
    mode = RetentionMode(options.retention_mode or current_mode)
    return bucket_plans.BucketChanges(
        versioning=None if options.versioning is None else options.versioning == "on",
        retention=None if options.retention_days is None else Retention(mode, options.retention_days),
        quota=_quota_change(options),
    )


def create_bucket(session: Session, options: Namespace) -> Exit:
    spec = bucket_plans.BucketSpec(
        options.bucket, owner=options.owner, object_lock=options.object_lock, settings=_bucket_changes(options)
    )
    return _run(session, options, bucket_plans.plan_create_bucket, spec)


def change_bucket(session: Session, options: Namespace) -> Exit:
    state = read_state(session, with_listings=True)
    retention = require_bucket(state, options.bucket).retention
    changes = _bucket_changes(options, retention.mode if retention else RetentionMode.GOVERNANCE)
    if changes == bucket_plans.BucketChanges():
        raise _nothing_to_change_error()
    plan = bucket_plans.plan_change_bucket(state, options.bucket, changes, session.profile.name)
    return _run_plan(session, options, state, plan)


def delete_bucket(session: Session, options: Namespace) -> Exit:
    return _run(session, options, bucket_plans.plan_delete_bucket, options.bucket, purge=options.purge_objects)


def _with_options(rule: ExpiryRule, options: Namespace) -> ExpiryRule:
    given = {name: getattr(options, name) for name in ("prefix", "days", "noncurrent_days", "multipart_days")}
    return replace(rule, **{name: value for name, value in given.items() if value is not None})


def create_rule(session: Session, options: Namespace) -> Exit:
    rule = _with_options(ExpiryRule(options.rule), options)
    return _run(session, options, rule_plans.plan_set_rule, options.bucket, rule, is_new=True)


def change_rule(session: Session, options: Namespace) -> Exit:
    state = read_state(session, with_listings=True)
    rule = _with_options(rule_plans.require_rule(require_bucket(state, options.bucket), options.rule), options)
    plan = rule_plans.plan_set_rule(state, options.bucket, rule, session.profile.name, is_new=False)
    return _run_plan(session, options, state, plan)


def delete_rule(session: Session, options: Namespace) -> Exit:
    return _run(session, options, rule_plans.plan_delete_rule, options.bucket, options.rule)
