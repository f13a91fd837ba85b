"""Handlers for the `cluster-lock` commands of etcd and Consul. Both act on the store that holds the cluster's keys."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.cluster_lock import LockState, LockStatus
from nasclustergui.core.errors import PlanOutdated, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.store_kind import no_store_error
from nasclustergui.keyvalue.cluster_lock.guard import StoreLockGuard
from nasclustergui.session.session import Session


def show(session: Session, options: Namespace) -> Exit:
    status = _read_cluster_lock(session)
    holder = status.holder
    if options.json:
        holder_data = None
        if holder is not None:
            # In the JSON, "lane" is the first resource that the plan locks, and "more" the number of further plans.
            holder_data = pick_by_json_names(holder, "who title lane plan more instance") | {
                "since": holder.started_at or None
            }
        print_json({"state": status.state.value, "holder": holder_data})
    else:
        print_line(holder.description if holder is not None else _("No change is running on the cluster."))
    return Exit.OK


def break_lock(session: Session, options: Namespace) -> Exit:
    status = _read_cluster_lock(session)
    if status.holder is None:
        raise PlanOutdated(_("The cluster lock is not currently held."))
    return run_plan_command(session, session.cluster_lock.plan_break_lock(session.profile.name), options)


def _read_cluster_lock(session: Session) -> LockStatus:
    """Read the cluster lock. Raises StoreError if it is unavailable."""
    if not isinstance(session.cluster_lock, StoreLockGuard):
        raise no_store_error()
    status = run_without_progress(_("Read the cluster lock"), session.cluster_lock.read)
    if status.state is LockState.UNAVAILABLE:
        raise StoreError(status.unavailable_reason)
    return status
