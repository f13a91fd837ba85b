"""Handlers for `consul txn` and `consul lock`."""

from __future__ import annotations

import sys
from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_job
from nasclustergui.console.plan_command import print_plan, run_plan_command
from nasclustergui.console.terminal import print_json, print_line, print_note
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import size
from nasclustergui.keyvalue.holding import HeldKey, run_while_held
from nasclustergui.remote.consul.kv_format import session_id
from nasclustergui.remote.consul.kv_txn import MAX_REQUEST_BYTES
from nasclustergui.remote.keyvalue.txn import parse_txn
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.coordination.plans import lock_key, plan_lock, plan_transaction
from nasclustergui.subsystems.consul.subsystem import CONSUL

_MAX_INPUT_BYTES = 10 * MAX_REQUEST_BYTES  # Enough for a value and its comparison, with every byte escaped.


def transaction(session: Session, options: Namespace) -> Exit:
    if error := CONSUL.absence_error(session.profile):
        raise error
    content = sys.stdin.buffer.read(_MAX_INPUT_BYTES + 1)
    if len(content) > _MAX_INPUT_BYTES:
        raise InvalidInput(
            _("Consul accepts at most {limit} in one transaction.").format(limit=size(MAX_REQUEST_BYTES))
        )
    text = content.decode("utf-8-sig", "replace").replace("\r\n", "\n").rstrip("\n")
    plan = plan_transaction(session.profile.name, parse_txn(f"{text}\n\n\n"), options.datacenter)
    return run_plan_command(session, plan, options)


def lock(session: Session, options: Namespace) -> int:
    """Hold a lock. There is no confirmation prompt, since nothing remains after this process ends."""
    stores = session.of(CONSUL).stores
    plan = plan_lock(session.profile.name, options.name, options.ttl).with_author(session.user)
    if options.dry_run:
        session.executor.dry_run(plan, Job(plan.title))
        print_plan(plan)
        return Exit.OK
    run_job(Job(plan.title), lambda job: session.executor.run(plan, job))
    key = lock_key(options.name)
    keeper = stores.named_locks[key]
    try:
        if options.json:
            print_json({"key": key, "session": session_id(keeper.id)})
        elif options.argv:  # Keep the standard output for the command.
            print_note(key)
        else:
            print_line(key)
        held = HeldKey(stores.get(), name=options.name, key=key, lease=keeper.id, is_lease_lost=lambda: keeper.lost)
        return run_while_held(held, options.argv, {"CONSUL_LOCK_HELD": "true"})  # As Consul's own command sets it.
    finally:
        keeper.close(seconds=5.0)
