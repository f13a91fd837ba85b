"""Handlers for the `etcd` commands about leases, locks, elections, services and heartbeats."""

import time
from argparse import Namespace
from collections.abc import Callable
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_job, run_without_progress
from nasclustergui.console.plan_command import print_plan, run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_result
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import DASH, format_duration
from nasclustergui.keyvalue.holding import HeldKey, run_while_held
from nasclustergui.keyvalue.locks.cli import observe_leader
from nasclustergui.keyvalue.locks.validation import validate_name
from nasclustergui.remote.keyvalue.types import decode_escaping_invalid, printable
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.cli.helpers import read_etcd
from nasclustergui.subsystems.etcd.coordination import plans
from nasclustergui.subsystems.etcd.coordination.commands import parse_lease_id
from nasclustergui.subsystems.etcd.coordination.model import (
    Contender,
    ContenderQueue,
    CoordinationState,
    HeartbeatAge,
    HeartbeatTracker,
    NodeHeartbeat,
)
from nasclustergui.subsystems.etcd.coordination.read import read_contender_queue, read_coordination, read_lease
from nasclustergui.subsystems.etcd.model import partial_leases_text
from nasclustergui.subsystems.etcd.store import EtcdHandle
from nasclustergui.subsystems.etcd.subsystem import ETCD


def _read_store[T](session: Session, read: Callable[..., T], *args: object) -> T:
    return read_etcd(session, _("Read etcd"), read, *args)


def leases(session: Session, options: Namespace) -> Exit:
    coordination = _read_store(session, read_coordination)
    if coordination.leases_error is not None:
        raise coordination.leases_error
    data = []
    rows = [(_("Lease"), _("Remaining"), _("TTL"), _("Keys"))]
    for lease in coordination.leases:
        data.append(
            {
                "id": f"{lease.id:x}",
                "left": lease.remaining_ttl,
                "granted": lease.granted_ttl,
                "keys": [decode_escaping_invalid(key) for key in lease.keys],
            }
        )
        keys = ", ".join(printable(key) for key in lease.keys)
        rows.append(
            (f"{lease.id:x}", format_duration(lease.remaining_ttl), format_duration(lease.granted_ttl), keys or DASH)
        )
    print_result(options, data, rows)
    if coordination.only_readable_leases and not options.json:
        print_line(partial_leases_text())
    return Exit.OK


def grant(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plans.plan_grant_lease(session.profile.name, options.ttl), options)


def revoke(session: Session, options: Namespace) -> Exit:
    lease_number = parse_lease_id(options.lease)
    lease = _read_store(session, read_lease, lease_number)
    if lease.remaining_ttl < 0:
        raise NotFound(_("Lease {lease} does not exist.").format(lease=f"{lease_number:x}"), field="lease")
    return run_plan_command(session, plans.plan_revoke_lease(session.profile.name, lease), options)


def locks(session: Session, options: Namespace) -> Exit:
    """List the locks and elections. One without contenders has no row."""
    if options.name:
        queues: tuple[ContenderQueue, ...] = (_read_store(session, read_contender_queue, validate_name(options.name)),)
    else:
        coordination = _read_store(session, read_coordination)
        if coordination.leases_error is not None:  # Locks are found through their leases.
            raise coordination.leases_error
        queues = coordination.contender_queues
    rows = [(_("Name"), _("Type"), _("Position"), _("Value"), _("Lease"), _("Remaining"))]
    for queue in queues:
        kind = _("election") if queue.is_election else _("lock")
        for index, contender in enumerate(queue.contenders):
            position = _position_text(queue, index)
            remaining = format_duration(contender.remaining_ttl) if contender.remaining_ttl is not None else DASH
            rows.append(
                (queue.name, kind, position, printable(contender.value) or DASH, f"{contender.lease:x}", remaining)
            )
    return print_result(options, [_queue_data(queue) for queue in queues], rows)


def _position_text(queue: ContenderQueue, index: int) -> str:
    if queue.error:
        return DASH
    if index:
        return _("waiting, position {n}").format(n=index)
    return _("leader") if queue.is_election else _("holder")


def _queue_data(queue: ContenderQueue) -> dict[str, Any]:
    def contender_data(contender: Contender) -> dict[str, Any]:
        return {
            "key": decode_escaping_invalid(contender.key),
            "lease": f"{contender.lease:x}",
            "value": decode_escaping_invalid(contender.value),
            "left": contender.remaining_ttl,
        }

    contenders = [contender_data(contender) for contender in queue.contenders]
    kind = "election" if queue.is_election else "lock"
    return {"name": queue.name, "kind": kind, "places": contenders, "error": queue.error or None}


def unlock(session: Session, options: Namespace) -> Exit:
    """Force the release of a lock that another client holds."""
    queue = _read_store(session, read_contender_queue, validate_name(options.name))
    plan = plans.plan_release(session.profile.name, queue, plans.require_owner(queue), held_by_this_app=False)
    return run_plan_command(session, plan, options)


def services(session: Session, options: Namespace) -> Exit:
    coordination = _read_store(session, read_coordination)
    if coordination.services_error is not None:
        raise coordination.services_error
    rows = [(_("Service"), _("Replicas"), _("Version"), _("Other fields"))]
    for service in coordination.services:
        values = service.fields
        others = ", ".join(f"{name}={value}" for name, value in values.items() if name not in ("replicas", "version"))
        rows.append((service.name, values.get("replicas", DASH), values.get("version", DASH), others))
    data = [
        {"name": entry.name, "leased": entry.leased, "fields": dict(entry.fields)} for entry in coordination.services
    ]
    return print_result(options, data, rows)


def heartbeats(session: Session, options: Namespace) -> Exit:
    """List the heartbeats. Exit with FAILED if a node of the profile is not registered."""
    tracker = HeartbeatTracker()

    def read(store: EtcdHandle, job: Job) -> CoordinationState:
        deadline = time.monotonic() + options.watch
        while True:
            coordination = read_coordination(store, job)
            tracker.update(coordination.heartbeats, time.monotonic(), wall_time())
            if time.monotonic() >= deadline:
                return coordination
            job.sleep(min(1.0, max(0.0, deadline - time.monotonic())))

    coordination = _read_store(session, read)
    if coordination.heartbeats_error is not None:
        raise coordination.heartbeats_error
    registered = {heartbeat.node for heartbeat in coordination.heartbeats if heartbeat.lease}
    unregistered = [node.name for node in session.profile.nodes if node.name not in registered]
    ages = [tracker.age(heartbeat, time.monotonic(), wall_time()) for heartbeat in coordination.heartbeats]
    rows = [(_("Node"), _("Role"), _("Status"), _("Age"), _("Lease remaining"), _("Timestamp"))]
    for heartbeat, age in zip(coordination.heartbeats, ages, strict=True):
        age_text = DASH if age.estimated_seconds is None else format_duration(round(age.estimated_seconds, 1))
        remaining = format_duration(heartbeat.remaining_ttl) if heartbeat.remaining_ttl is not None else _("no lease")
        rows.append(
            (
                heartbeat.node,
                heartbeat.role or DASH,
                heartbeat.status or DASH,
                age_text,
                remaining,
                heartbeat.timestamp or DASH,
            )
        )
    data = [_heartbeat_data(heartbeat, age) for heartbeat, age in zip(coordination.heartbeats, ages, strict=True)]
    print_result(options, {"nodes": data, "not_registered": unregistered}, rows)
    if unregistered and not options.json:
        print_line(_("Not registered: {nodes}").format(nodes=", ".join(unregistered)))
    return Exit.FAILED if unregistered else Exit.OK


def _heartbeat_data(heartbeat: NodeHeartbeat, age: HeartbeatAge) -> dict[str, Any]:
    return {
        **pick_by_json_names(heartbeat, "node ip role status"),
        "last_heartbeat": heartbeat.timestamp,
        "age": None if age.estimated_seconds is None else round(age.estimated_seconds, 1),
        "clock_ahead": None if age.clock_offset is None else round(age.clock_offset, 1),
        "lease": f"{heartbeat.lease:x}" if heartbeat.lease else None,
        "lease_left": heartbeat.remaining_ttl,
    }


def lock(session: Session, options: Namespace) -> int:
    return _hold(session, plans.plan_lock(session.profile.name, options.name, options.ttl), options)


def elect(session: Session, options: Namespace) -> int:
    return _hold(session, plans.plan_elect(session.profile.name, options.name, options.value), options)


def keep_alive(session: Session, options: Namespace) -> int:
    lease = _read_store(session, read_lease, parse_lease_id(options.lease))
    options.dry_run = False
    options.argv = []
    return _hold(session, plans.plan_keep_alive(session.profile.name, lease), options)


def _hold(session: Session, plan: Plan, options: Namespace) -> int:
    """Run the plan, then hold its result until Ctrl-C or until the command exits.

    There is no confirmation prompt, since nothing remains after this process ends.
    """
    plan = plan.with_author(session.user)
    if options.dry_run:
        session.executor.dry_run(plan, Job(plan.title))
        print_plan(plan)
        return Exit.OK
    outcomes = run_job(Job(plan.title), lambda job: session.executor.run(plan, job))
    store = run_without_progress("store", lambda _job: session.require_manager(ETCD).store())
    held_lease = store.held_leases.all()[0]
    if options.json:
        print_json(
            {
                "kind": held_lease.kind.value,
                "key": decode_escaping_invalid(held_lease.key),
                "lease": f"{held_lease.lease:x}",
            }
        )
    elif options.argv:  # keep stdout for the command, which gets the key in its environment
        print_stderr(outcomes[0].output.splitlines()[0])
    else:
        print_line(outcomes[0].output.splitlines()[0])
    held = HeldKey(
        store.client,
        name=held_lease.name,
        key=held_lease.key,
        lease=held_lease.lease,
        is_lease_lost=lambda: held_lease.has_expired,
    )
    # `etcdctl lock` sets the same variables.
    environment = {
        "ETCD_LOCK_KEY": decode_escaping_invalid(held_lease.key),
        "ETCD_LOCK_REV": str(held_lease.create_revision),
    }
    try:
        return run_while_held(held, options.argv, environment)
    finally:
        store.held_leases.close()


def observe(session: Session, options: Namespace) -> Exit:
    name = validate_name(options.name)

    def follow(store: EtcdHandle, job: Job) -> Exit:
        def read_leader() -> str | None:
            owner = read_contender_queue(store, name, job).owner
            return decode_escaping_invalid(owner.value) if owner is not None else None

        return observe_leader(store.client, f"{name}/", read_leader, options, job)

    return _read_store(session, follow)
