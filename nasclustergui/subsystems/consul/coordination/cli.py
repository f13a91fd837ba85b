"""Handlers for `consul txn`, `lock`, `elect`, `observe` and `unlock`."""

import sys
from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_job, run_without_progress
from nasclustergui.console.plan_command import print_plan, run_plan_command
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.core.units import format_size
from nasclustergui.keyvalue.holding import HeldKey, run_while_held
from nasclustergui.keyvalue.locks.cli import observe_leader
from nasclustergui.remote.consul.kv_format import lease_to_session_id
from nasclustergui.remote.consul.kv_txn import MAX_REQUEST_BYTES
from nasclustergui.remote.keyvalue.txn import parse_txn
from nasclustergui.remote.keyvalue.types import decode_escaping_invalid
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.coordination.plans import (
    election_key,
    lock_key,
    plan_elect,
    plan_lock,
    plan_transaction,
)
from nasclustergui.subsystems.consul.sessions.plans import plan_destroy_session
from nasclustergui.subsystems.consul.subsystem import CONSUL

_MAX_INPUT_BYTES = 10 * MAX_REQUEST_BYTES  # Enough for a value and its comparison, with every byte escaped.


def transaction(session: Session, options: Namespace) -> Exit:
    if error := CONSUL.not_configured_error(session.profile):
        raise error
    content = sys.stdin.buffer.read(_MAX_INPUT_BYTES + 1)
    if len(content) > _MAX_INPUT_BYTES:
        raise InvalidInput(
            _("Consul accepts at most {limit} in one transaction.").format(limit=format_size(MAX_REQUEST_BYTES))
        )
    text = decode_text(content, _("Standard input")).replace("\r\n", "\n").rstrip("\n")
    plan = plan_transaction(session.profile.name, parse_txn(f"{text}\n\n\n"), options.datacenter)
    return run_plan_command(session, plan, options)


def lock(session: Session, options: Namespace) -> int:
    return _hold(session, plan_lock(session.profile.name, options.name, options.ttl), lock_key(options.name), options)


def elect(session: Session, options: Namespace) -> int:
    plan = plan_elect(session.profile.name, options.name, options.value)
    return _hold(session, plan, election_key(options.name), options)


def _hold(session: Session, plan: Plan, key: str, options: Namespace) -> int:
    """Acquire and hold a key. There is no confirmation prompt, since nothing remains after this process ends."""
    stores = session.require_manager(CONSUL).stores
    plan = plan.with_author(session.user)
    if options.dry_run:
        session.executor.dry_run(plan, Job(plan.title))
        print_plan(plan)
        return Exit.OK
    run_job(Job(plan.title), lambda job: session.executor.run(plan, job))
    keeper = stores.lease_keepers_by_key.pop(key)
    try:
        if options.json:
            print_json({"key": key, "session": lease_to_session_id(keeper.id)})
        elif options.argv:  # Keep the standard output for the command.
            print_stderr(key)
        else:
            print_line(key)
        held = HeldKey(stores.get(), name=options.name, key=key, lease=keeper.id, is_lease_lost=lambda: keeper.lost)
        return run_while_held(held, options.argv, {"CONSUL_LOCK_HELD": "true"})  # As Consul's own command sets it.
    finally:
        keeper.close(timeout_seconds=5.0)


def observe(session: Session, options: Namespace) -> Exit:
    key = election_key(options.name)
    store = session.require_manager(CONSUL).key_value_store()

    def follow(job: Job) -> Exit:
        def read_leader() -> str | None:
            entry = store.get(key, job=job)
            return (
                decode_escaping_invalid(entry.value) if entry and entry.lease else None
            )  # a released key keeps its value

        return observe_leader(store, key, read_leader, options, job)

    return run_without_progress("observe", follow)


def unlock(session: Session, options: Namespace) -> Exit:
    """Destroy the session that holds a lock or leads an election."""
    manager = session.require_manager(CONSUL)

    def build_plan(job: Job) -> Plan:
        for key in (lock_key(options.name), election_key(options.name.rstrip("/"))):
            entry = manager.key_value_store().get(key, job=job)
            if entry and entry.lease:
                return plan_destroy_session(manager.read(job), lease_to_session_id(entry.lease), session.profile.name)
        raise AlreadyInEffect(_("The lock {name} is not held.").format(name=options.name))

    return run_plan_command(session, run_without_progress("plan", build_plan), options)
