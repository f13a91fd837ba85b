"""The handlers of the `ceph s3` commands that only read users and buckets."""

from argparse import Namespace
from dataclasses import replace
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.table import print_message, print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import NotFound, ServiceDown
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.cli.show import read_state
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3 import columns
from nasclustergui.subsystems.ceph.s3.client_settings import ClientAccess, client_access, settings_for
from nasclustergui.subsystems.ceph.s3.model import Bucket, ObjectStore, S3User
from nasclustergui.subsystems.ceph.s3.read import ObjectStoreReader
from nasclustergui.subsystems.ceph.s3.validation import require_bucket, require_user
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.ui.tables.columns import build_text_rows


def _read_patiently(manager: CephManager, job: Job) -> CephState:
    state = manager.read(job)
    if state.object_store.is_loaded:  # From a recording
        return state
    reader = ObjectStoreReader(manager.nodes[state.admin_node], state.profile, job)
    return replace(state, object_store=reader.list_all(state, ObjectStore()))


def _read_object_store(session: Session) -> CephState:
    """Fail if the listing does, so that a script never takes the store for empty."""
    manager = session.require_manager(CEPH)
    state = run_query(session, _("Read Ceph's state"), lambda job: _read_patiently(manager, job))
    store = state.object_store
    if store.error:
        raise ServiceDown(_("The users and buckets have not been read."), hint=store.error)
    if store.usage_error:
        print_stderr(store.usage_error)
    if store.zone and store.other_zones:
        text = _("Zone {zone}. Not shown: {zones}.")
        print_stderr(text.format(zone=store.zone.name, zones=summarize_names(store.other_zones)))
    return state


def _user_json(store: ObjectStore, user: S3User) -> dict[str, Any]:
    return {
        **to_json_data(user),
        "buckets": [bucket.name for bucket in store.buckets_of(user.id)],
        "usage": to_json_data(store.usage_of(user)),
        "effective_quota": to_json_data(store.quota_of_user(user)),
    }


def _bucket_json(store: ObjectStore, bucket: Bucket) -> dict[str, Any]:
    return {**to_json_data(bucket), "effective_quota": to_json_data(store.quota_of_bucket(bucket))}


def list_users(session: Session, options: Namespace) -> Exit:
    store = _read_object_store(session).object_store
    data = [_user_json(store, user) for user in store.users]
    return print_result(options, data, build_text_rows(columns.user_columns(store), store.users), _("No entries."))


def show_user(session: Session, options: Namespace) -> Exit:
    state = _read_object_store(session)
    user = require_user(state, options.user)
    facts = [(_("User"), user.id), *columns.user_facts(state.object_store, user)]
    return print_result(options, _user_json(state.object_store, user), facts)


def list_keys(session: Session, options: Namespace) -> Exit:
    state = _read_object_store(session)
    users = [require_user(state, options.user)] if options.user else state.object_store.users
    keys = [key for user in users for key in user.keys]
    return print_result(options, to_json_data(keys), build_text_rows(columns.key_columns(), keys), _("No entries."))


def list_buckets(session: Session, options: Namespace) -> Exit:
    state = _read_object_store(session)
    store = state.object_store
    buckets = store.buckets_of(require_user(state, options.user).id) if options.user else store.buckets
    data = [_bucket_json(store, bucket) for bucket in buckets]
    return print_result(options, data, build_text_rows(columns.bucket_columns(store), buckets), _("No entries."))


def show_bucket(session: Session, options: Namespace) -> Exit:
    state = _read_object_store(session)
    bucket = require_bucket(state, options.bucket)
    facts = [(_("Bucket"), bucket.name), *columns.bucket_facts(state.object_store, bucket)]
    return print_result(options, _bucket_json(state.object_store, bucket), facts)


def list_rules(session: Session, options: Namespace) -> Exit:
    rules = require_bucket(_read_object_store(session), options.bucket).rules
    return print_result(options, to_json_data(rules), build_text_rows(columns.rule_columns(), rules), _("No entries."))


def access_json(access: ClientAccess) -> dict[str, object]:
    return {
        "endpoint": access.url,
        "region": access.region,
        "access_key": access.key_id,
        "ca_certificate": access.ca_certificate or None,
    }


def show_connection(session: Session, options: Namespace) -> Exit:
    state = read_state(session, with_listings=True)
    user = require_user(state, options.user)
    bucket = require_bucket(state, options.bucket).name if options.bucket else ""
    access = client_access(state, session.profile.name, user.id, bucket=bucket)
    if options.ca_cert and not access.ca_certificate:
        raise NotFound(_("The S3 setup has recorded no CA certificate."))
    text = access.ca_certificate if options.ca_cert else settings_for(options.client, access)
    return print_message(options, access_json(access), text.removesuffix("\n"), keep_nbsp=True)
