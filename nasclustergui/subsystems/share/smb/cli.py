"""The commands for SMB shares."""

from argparse import Namespace
from dataclasses import fields, replace
from functools import partial
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.object_health import assess_health
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result, print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.access.texts import grant_lines
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import smb_share_path
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.core.snapshot_schedules import SchedulePeriod
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_size
from nasclustergui.session.session import Session
from nasclustergui.subsystem.quotas import VolumeQuotas
from nasclustergui.subsystems.share.access.grants import other_routes
from nasclustergui.subsystems.share.cli.state import print_problems, read_configured_state, read_fresh_state, read_state
from nasclustergui.subsystems.share.config.parameters import size_limit, user_limit
from nasclustergui.subsystems.share.config.subvolumes import default_schedules, share_schedules
from nasclustergui.subsystems.share.config.validation import parse_size_limit
from nasclustergui.subsystems.share.guards import require_registry_share
from nasclustergui.subsystems.share.home_folders.usage import home_usage_text, homes_in
from nasclustergui.subsystems.share.model.imports import import_status_text
from nasclustergui.subsystems.share.model.share_spec import (
    LIMIT_FIELDS,
    SUGGESTED_RECYCLE_DAYS,
    SharePurpose,
    ShareSpec,
)
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.risks import accepted_risks
from nasclustergui.subsystems.share.permissions.closing_plans import plan_close_to_others
from nasclustergui.subsystems.share.size_limits.usage import usage_text
from nasclustergui.subsystems.share.smb.bin_plans import plan_empty_recycle_bins
from nasclustergui.subsystems.share.smb.columns import share_json, share_table
from nasclustergui.subsystems.share.smb.connect import (
    connection_lines,
    connection_texts,
    name_json,
    server_addresses,
    server_names,
)
from nasclustergui.subsystems.share.smb.folders import read_plain_folders
from nasclustergui.subsystems.share.smb.plans import (
    plan_create_share,
    plan_delete_share,
    plan_edit_share,
    require_features,
)
from nasclustergui.subsystems.share.smb.presets import preset_spec
from nasclustergui.subsystems.share.smb.program_plans import plan_allow_programs
from nasclustergui.subsystems.share.smb.protection import ShareProtection, default_protection
from nasclustergui.subsystems.share.smb.protection_plans import plan_protect_shares
from nasclustergui.subsystems.share.smb.server_name import look_up_server_name, name_route
from nasclustergui.subsystems.share.smb.update_plans import plan_update_share
from nasclustergui.subsystems.share.storage.lookup import storage_named

_DEFAULT_SETTINGS = ShareProtection(
    snapshots=True, previous_versions=True, recycle_bin=True, recycle_days=SUGGESTED_RECYCLE_DAYS
)._asdict()


def list_shares(session: Session, options: Namespace) -> Exit:
    state = read_configured_state(session)
    health = assess_health(options, "share", state)
    data = [share_json(state, share) for share in state.shares]
    data = health.add_to_json(data, [smb_share_path(share.name) for share in state.shares])
    print_result(options, data, share_table(state, state.shares, health), empty_text=_("No SMB shares"))
    return print_problems(state, options)


def show(session: Session, options: Namespace) -> Exit:
    state = read_configured_state(session)
    share = state.require_share(options.name)
    addresses = server_addresses(state, share, session.profile)
    server = server_names(state, share, session.profile)[0]
    by_name = name_route(state, share, look_up_server_name(state))
    routes = other_routes(state, share)
    health = assess_health(options, "share", state)
    homes = homes_in(state, share)
    if options.json:
        homes_data = {"home_folders": to_json_data(homes)}
        connect = {system.lower(): text for system, text in connection_texts(share, server).items()}
        (data,) = health.add_to_json([share_json(state, share)], [smb_share_path(share.name)])
        access = {"addresses": addresses, "connect": connect, "other_routes": to_json_data(routes)}
        print_json(data | access | name_json(share, by_name) | homes_data)
        return Exit.OK
    print_table(share_table(state, [share], health))
    if status := state.import_status(share.name):
        print_line(import_status_text(status))
    if size_limit(share):
        print_line(f"{_('Size limit')}: {usage_text(state, share)}")
    if user_limit(share):
        limit = format_size(user_limit(share))
        text = _("{size}, usage unknown").format(size=limit) if homes is None else limit
        print_line(f"{_('Limit per user')}: {text}")
        for home in homes or ():
            print_line(f"  {printable(home.user)}: {home_usage_text(home)}")
    if routes:
        print_line(f"{_('Other routes')}:")
    for line in grant_lines(routes):
        print_line(f"  {line}")
    print_line()
    for name, value in share.parameters.items():
        print_line(f"{name} = {value}")
    print_line()
    for label, text in connection_lines(share, by_name, server):
        print_line(f"{label}: {text}")
    if by_name.remark:
        print_line(by_name.remark)
    return Exit.OK


def create(session: Session, options: Namespace) -> Exit:
    settings = _given_settings(options)
    state = read_fresh_state(session)
    spec = replace(preset_spec(state, SharePurpose(options.preset), name=options.name), **settings)
    storage = storage_named(state, spec.volume)
    if options.protection:
        spec = replace(_read_default_protection(session, state, spec).applied_to(spec), **settings)
        if "recycle_days" not in settings and not spec.recycle_bin:
            spec = replace(spec, recycle_days=0)
    require_features(storage, spec)
    needs_quotas = spec.has_limit and storage.share_volume.supports(VolumeFeature.QUOTAS)
    quotas = _read_quotas(session, spec.volume) if needs_quotas else None
    plan = plan_create_share(state, spec, session.profile.name, quotas, accepted=accepted_risks(options))
    return run_plan_command(session, plan, options)


def edit(session: Session, options: Namespace) -> Exit:
    changes = _given_settings(options)
    state = read_fresh_state(session)
    volume = require_registry_share(state, options.name).share_volume
    needs_quotas = changes.keys() & LIMIT_FIELDS and volume.supports(VolumeFeature.QUOTAS)
    quotas = _read_quotas(session, volume.name) if needs_quotas else None
    if volume.supports(VolumeFeature.SUBVOLUMES) and changes and changes.items() <= _DEFAULT_SETTINGS.items():
        _accept_what_is_in_effect(options)
    plan = plan_edit_share(
        state,
        options.name,
        changes,
        session.profile.name,
        quotas,
        keep_sessions=options.keep_sessions,
        accepted=accepted_risks(options),
    )
    return run_plan_command(session, plan, options)


def protect(session: Session, options: Namespace) -> Exit:
    plan = plan_protect_shares(read_fresh_state(session), tuple(options.names), session.profile.name)
    return run_plan_command(session, plan, options)


def schedule_snapshots(session: Session, options: Namespace) -> Exit:
    from nasclustergui.subsystems.share.subvolumes.cli import schedule

    try:
        return schedule(session, options)
    except AlreadyInEffect:
        share = read_state(session).require_share(options.name)
        if share_schedules(share).get(SchedulePeriod(options.period)) in default_schedules(share.volume):
            _accept_what_is_in_effect(options)
        raise


def _accept_what_is_in_effect(options: Namespace) -> None:
    """Act as with --ensure. Scripts for earlier releases turn on what a new share now has from the start."""
    options.ensure = True


def allow_programs(session: Session, options: Namespace) -> Exit:
    plan = plan_allow_programs(read_state(session), options.name, session.profile.name)
    return run_plan_command(session, plan, options)


def empty_recycle_bins(session: Session, options: Namespace) -> Exit:
    plan = plan_empty_recycle_bins(read_state(session), options.name, session.profile.name)
    return run_plan_command(session, plan, options)


def update_settings(session: Session, options: Namespace) -> Exit:
    plan = plan_update_share(read_state(session), options.name, session.profile.name)
    return run_plan_command(session, plan, options)


def close_to_others(session: Session, options: Namespace) -> Exit:
    plan = plan_close_to_others(read_state(session), options.name, session.profile.name)
    return run_plan_command(session, plan, options)


def delete(session: Session, options: Namespace) -> Exit:
    plan = plan_delete_share(read_state(session), options.name, session.profile.name)
    return run_plan_command(session, plan, options)


def _read_default_protection(session: Session, state: ShareState, spec: ShareSpec) -> ShareProtection:
    volume = state.held_volume(state.share_volume(spec.volume))
    if volume is None or volume.subvolume_of(spec.directory.strip("/")) or state.find_share(spec.name):
        return default_protection(state, spec)
    read = partial(read_plain_folders, session.nodes, state, spec.volume)
    return default_protection(state, spec, run_query(session, _("Read the volume's folders"), read))


def _read_quotas(session: Session, volume: str) -> VolumeQuotas:
    return run_query(session, _("Read the quotas"), partial(session.read_volume_quotas, volume))


def _given_settings(options: Namespace) -> dict[str, Any]:
    values = {field.name: getattr(options, field.name, None) for field in fields(ShareSpec) if field.name != "name"}
    values |= {name: parse_size_limit(text, name) for name in LIMIT_FIELDS if (text := values[name]) is not None}
    return {
        name: tuple(value) if isinstance(value, list) else value for name, value in values.items() if value is not None
    }
