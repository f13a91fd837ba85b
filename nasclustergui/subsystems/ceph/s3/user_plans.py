"""Plans that create, change, suspend and delete S3 users, and create, rotate and revoke their keys."""

import secrets
import string
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import partial

from nasclustergui.core.check_args import from_args
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.object_storage import access_key_resource
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.ceph.grants import enabled_user_consequences, with_suspension
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3 import commands
from nasclustergui.subsystems.ceph.s3.checks import KeyAbsent, KeyPresent, UserAbsent, UserHas
from nasclustergui.subsystems.ceph.s3.model import AccessKey, S3User, Zone
from nasclustergui.subsystems.ceph.s3.settings import user_settings
from nasclustergui.subsystems.ceph.s3.steps import PlanPart, QuotaChange, change_quota, join_parts, settings_text
from nasclustergui.subsystems.ceph.s3.validation import (
    check_new_user_id,
    check_plain_text,
    require_key,
    require_user,
    require_zone,
)
from nasclustergui.subsystems.ceph.steps import admin_step
from nasclustergui.subsystems.ceph.validation import check_range

MAX_BUCKETS = 1_000_000
_KEY_ID_LENGTH = 20


@dataclass(frozen=True)
class UserSpec:
    id: str
    display_name: str = ""
    email: str = ""


@dataclass(frozen=True)
class UserChanges:
    """The settings to change. None keeps one."""

    display_name: str | None = None
    email: str | None = None
    max_buckets: int | None = None
    quota: QuotaChange = field(default_factory=QuotaChange)


def new_key_id() -> str:
    """Return the ID for a new key. The caller chooses it, so that a rebuilt plan equals the confirmed one."""
    return "".join(secrets.choice(string.ascii_uppercase + string.digits) for _position in range(_KEY_ID_LENGTH))


def created_key(plan: Plan) -> KeyPresent | None:
    """Return the key that the plan creates, if any."""
    conditions = (condition for step in plan.steps for condition in step.postconditions)
    found = next((each for each in conditions if each.verifier == KeyPresent.postcondition_name), None)
    return from_args(KeyPresent, found.args) if found else None


def _user_resource(user_id: str) -> str:
    return f"s3/users/{user_id}"


def _resources_with_keys(user: S3User) -> tuple[str, ...]:
    return (_user_resource(user.id), *(access_key_resource(key.id) for key in user.keys))


def _has_settings(zone: Zone, user_id: str, settings: Mapping[str, str]) -> Postcondition:
    return UserHas(zone.name, user_id, settings).as_postcondition(settings_text(user_id, settings))


def _shown_once() -> Consequence:
    text = _("It is not stored on this workstation. If you lose it, rotate the key.")
    return Consequence(Severity.INFO, _("The secret key is shown once, when the plan has ended"), text)


def _system_user_warning(user: S3User) -> Iterator[Consequence]:
    if user.is_system:
        text = _("Multisite replication or Ceph's dashboard may depend on it.")
        yield Consequence(Severity.CRITICAL, _("{user} is a system user").format(user=user.id), text)


@rebuildable_from_fresh_state
def plan_create_user(state: CephState, spec: UserSpec, key_id: str, cluster: str) -> Plan:
    require_zone(state)
    check_new_user_id(spec.id)
    settings = {"display_name": spec.display_name or spec.id, "email": spec.email.lower()}
    if existing := state.object_store.user(spec.id):
        is_same = settings.items() <= user_settings(existing).items()
        error = AlreadyInEffect if is_same else NameTaken
        raise error(_("The S3 user {user} already exists.").format(user=spec.id), field="user")
    _check_settings(state, spec.id, settings)
    step = create_user_step(state, spec.id, settings, key_id)
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=(_shown_once(),),
        undo_text=_("Delete the user."),
        locked_resources=(_user_resource(spec.id),),
        icon="user-plus",
    )


def create_user_step(state: CephState, user_id: str, settings: Mapping[str, str], key_id: str) -> Step:
    zone = require_zone(state)
    arguments = ("user", "create", *_setting_options(settings), "--gen-secret")
    command = commands.change_user(state.profile, zone, user_id, *arguments, key_id=key_id)
    step = admin_step(state, _("Create S3 user {user}").format(user=user_id), command)
    return step.with_postconditions(_has_settings(zone, user_id, settings), _key_exists(zone, user_id, key_id))


def _check_settings(state: CephState, user_id: str, settings: Mapping[str, str]) -> None:
    for name, value in settings.items():
        check_plain_text(value, field=name)
    if settings.get("display_name") == "":
        raise InvalidInput(_("Enter a name."), field="display_name")
    for other in state.object_store.users:
        if other.id != user_id and other.email and other.email.lower() == settings.get("email"):
            raise NameTaken(_("{user} already has this email address.").format(user=other.id), field="email")


def _setting_options(settings: Mapping[str, str]) -> list[str]:
    return [f"--{name.replace('_', '-')}={value}" for name, value in settings.items()]


@rebuildable_from_fresh_state
def plan_change_user(state: CephState, user_id: str, changes: UserChanges, cluster: str) -> Plan:
    user = require_user(state, user_id)
    zone = require_zone(state)
    part = join_parts(
        _change_settings(state, user, changes),
        change_quota(
            state,
            user.quota,
            changes.quota,
            default=state.object_store.user_quota,
            usage=state.object_store.usage_of(user),
            selection=("--quota-scope=user", f"--uid={user_id}"),
            has_settings=partial(_has_settings, zone, user_id),
        ),
    )
    if not part.steps:
        raise AlreadyInEffect(_("{name} already has these settings.").format(name=user_id))
    return Plan(
        title=_("Change S3 user {user}").format(user=user_id),
        cluster=cluster,
        steps=part.steps,
        consequences=part.consequences,
        undo_text=_("Set the previous values again."),
        confirmation_name=user_id,
        locked_resources=(_user_resource(user_id),),
        icon="pencil",
    )


def _change_settings(state: CephState, user: S3User, changes: UserChanges) -> PlanPart:
    if changes.max_buckets is not None:
        check_range(changes.max_buckets, low=-1, high=MAX_BUCKETS, label=_("Bucket limit"), field="max_buckets")
    wanted = {
        "display_name": changes.display_name,
        "email": changes.email and changes.email.lower(),
        "max_buckets": changes.max_buckets,
    }
    current = user_settings(user)
    new = {name: str(value) for name, value in wanted.items() if value is not None and str(value) != current[name]}
    if not new:
        return PlanPart()
    _check_settings(state, user.id, new)
    if new.get("email") == "" and any(version.startswith("18.") for version in state.versions):
        raise InvalidInput(_("Ceph 18 can change an email address, but not remove it."), field="email")
    old = {name: current[name] for name in new}
    zone = require_zone(state)
    change_user = partial(commands.change_user, state.profile, zone, user.id)
    modify = change_user("user", "modify", *_setting_options(new))
    undo = change_user("user", "modify", *_setting_options(old))
    title = _("Change S3 user {user}").format(user=user.id)
    step = admin_step(state, title, modify, undo=undo)
    has_settings = partial(_has_settings, zone, user.id)
    return PlanPart((step.with_postconditions(has_settings(new), after_undo=[has_settings(old)]),))


@rebuildable_from_fresh_state
def plan_suspend_user(state: CephState, user_id: str, cluster: str) -> Plan:
    user = require_user(state, user_id)
    if user.is_suspended:
        raise AlreadyInEffect(_("{user} is already suspended.").format(user=user_id))
    consequences = [Consequence(Severity.WARN, _("The gateways refuse all requests with its keys"))]
    if buckets := state.object_store.buckets_of(user_id):
        names = summarize_names(bucket.name for bucket in buckets)
        consequences.append(Consequence(Severity.WARN, _("Its buckets are closed to other users too"), names))
    step = _suspension_step(state, user_id, suspend=True)
    suspended = with_suspension(state.object_store, user_id, is_suspended=True)
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=(*_system_user_warning(user), *consequences),
        undo_text=_("Enable the user again. No data is deleted."),
        confirmation_name=user_id,
        locked_resources=_resources_with_keys(user),
        icon="circle-pause",
        undo_gains=tuple(enabled_user_consequences(suspended, user_id)),
    )


@rebuildable_from_fresh_state
def plan_enable_user(state: CephState, user_id: str, cluster: str) -> Plan:
    buckets = state.object_store.buckets_of(user_id)
    if not require_user(state, user_id).is_suspended and not any(bucket.is_suspended for bucket in buckets):
        raise AlreadyInEffect(_("{user} is not suspended.").format(user=user_id))
    step = _suspension_step(state, user_id, suspend=False)
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=tuple(enabled_user_consequences(state.object_store, user_id)),
        undo_text=_("Suspend the user again."),
        locked_resources=(_user_resource(user_id),),
        icon="play",
    )


def _suspension_step(state: CephState, user_id: str, *, suspend: bool) -> Step:
    zone = require_zone(state)
    change = partial(commands.change_user, state.profile, zone, user_id, "user")
    title = _("Suspend S3 user {user}") if suspend else _("Enable S3 user {user}")
    step = admin_step(
        state,
        title.format(user=user_id),
        change("suspend" if suspend else "enable"),
        risk=Risk.CAUTION if suspend else Risk.SAFE,
        undo=change("enable" if suspend else "suspend"),
    )
    return step.with_postconditions(
        _has_settings(zone, user_id, {"suspended": str(int(suspend))}),
        after_undo=[_has_settings(zone, user_id, {"suspended": str(int(not suspend))})],
    )


@rebuildable_from_fresh_state
def plan_delete_user(state: CephState, user_id: str, cluster: str) -> Plan:
    user = require_user(state, user_id)
    if buckets := state.object_store.buckets_of(user_id):
        text = _("{user} still owns buckets: {buckets}.")
        raise InvalidInput(
            text.format(user=user_id, buckets=summarize_names(bucket.name for bucket in buckets)),
            hint=_("Delete them first, or suspend the user instead."),
        )
    zone = require_zone(state)
    title = _("Delete S3 user {user}").format(user=user_id)
    step = admin_step(
        state, title, commands.change_user(state.profile, zone, user_id, "user", "rm"), risk=Risk.DESTRUCTIVE
    )
    is_gone = UserAbsent(zone.name, user_id).as_postcondition(_("{name} no longer exists").format(name=user_id))
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step.with_postconditions(is_gone),),
        consequences=(*_system_user_warning(user), Consequence(Severity.WARN, _("Its keys stop working"))),
        undo_text=_("Create the user again. It gets a new key."),
        confirmation_name=user_id,
        locked_resources=_resources_with_keys(user),
        icon="trash-2",
    )


@rebuildable_from_fresh_state
def plan_create_key(state: CephState, user_id: str, key_id: str, cluster: str) -> Plan:
    require_user(state, user_id)
    return Plan(
        title=_("Create a key for {user}").format(user=user_id),
        cluster=cluster,
        steps=(_create_key_step(state, AccessKey(key_id, user_id)),),
        consequences=(_shown_once(),),
        undo_text=_("Revoke the key."),
        locked_resources=(_user_resource(user_id),),
        icon="key-round",
    )


@rebuildable_from_fresh_state
def plan_rotate_key(state: CephState, old_key_id: str, key_id: str, cluster: str) -> Plan:
    """Plan a new key for the same user, followed by the revocation of the old one."""
    old = require_key(state, old_key_id)
    user = require_user(state, old.user_id)
    text = _("To avoid an interruption, create a key instead, switch the clients to it, and then revoke the old one.")
    stops = Consequence(Severity.WARN, _("Clients are refused until they have the new key"), text)
    return Plan(
        title=_("Rotate a key of {user}").format(user=user.id),
        cluster=cluster,
        steps=(_create_key_step(state, AccessKey(key_id, user.id, old.subuser)), _revoke_key_step(state, old)),
        consequences=(*_system_user_warning(user), stops, _shown_once()),
        undo_text=_("A revoked key cannot be restored."),
        confirmation_name=user.id,
        locked_resources=(_user_resource(user.id), access_key_resource(old.id)),
        rollback_on_failure=True,
        icon="repeat",
    )


@rebuildable_from_fresh_state
def plan_revoke_key(state: CephState, key_id: str, cluster: str) -> Plan:
    key = require_key(state, key_id)
    user = require_user(state, key.user_id)
    consequences = [Consequence(Severity.WARN, _("The gateways refuse this key, and the URLs that it has presigned"))]
    if user.own_keys == (key,):
        text = _("Its buckets are kept. Create a new key to use or change them.")
        consequences.append(Consequence(Severity.WARN, _("{user} has no other key").format(user=user.id), text))
    step = _revoke_key_step(state, key)
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=sort_by_severity([*_system_user_warning(user), *consequences]),
        undo_text=_("A revoked key cannot be restored."),
        confirmation_name=user.id,
        locked_resources=(_user_resource(user.id), access_key_resource(key.id)),
        icon="trash-2",
    )


def _key_step(state: CephState, title: str, key: AccessKey, *, create: bool) -> Step:
    subuser = (f"--subuser={key.user_id}:{key.subuser}",) if key.subuser else ()
    change = partial(commands.change_user, state.profile, require_zone(state), key.user_id, "key", key_id=key.id)
    remove = change("rm", "--key-type=s3", *subuser)
    if create:
        return admin_step(state, title, change("create", "--key-type=s3", *subuser, "--gen-secret"), undo=remove)
    return admin_step(state, title, remove, risk=Risk.DESTRUCTIVE)


def _create_key_step(state: CephState, key: AccessKey) -> Step:
    zone = require_zone(state)
    step = _key_step(state, _("Create the key {key}").format(key=key.id), key, create=True)
    return step.with_postconditions(_key_exists(zone, key.user_id, key.id), after_undo=[_key_is_gone(zone, key)])


def _revoke_key_step(state: CephState, key: AccessKey) -> Step:
    step = _key_step(state, _("Revoke the key {key}").format(key=key.id), key, create=False)
    return step.with_postconditions(_key_is_gone(require_zone(state), key))


def _key_exists(zone: Zone, user_id: str, key_id: str) -> Postcondition:
    description = _("{user} has the key {key}").format(user=user_id, key=key_id)
    return KeyPresent(zone.name, user_id, key_id).as_postcondition(description)


def _key_is_gone(zone: Zone, key: AccessKey) -> Postcondition:
    return KeyAbsent(zone.name, key.user_id, key.id).as_postcondition(_("{name} no longer exists").format(name=key.id))
