"""Handlers of the `k3s` commands for workloads."""

from argparse import Namespace
from collections.abc import Collection

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_day_and_time
from nasclustergui.session.session import Session
from nasclustergui.subsystems.k3s.cli.queries import read_state
from nasclustergui.subsystems.k3s.lookup import find_object
from nasclustergui.subsystems.k3s.model import K3sState, Kind, ObjectRef
from nasclustergui.subsystems.k3s.subsystem import K3S
from nasclustergui.subsystems.k3s.workloads.history import load_history
from nasclustergui.subsystems.k3s.workloads.model import IMAGE_KINDS, ROLLOUT_KINDS, SCALABLE_KINDS, RolloutHistory
from nasclustergui.subsystems.k3s.workloads.plans import plan_restart, plan_rollback, plan_scale, plan_set_image


def scale(session: Session, options: Namespace) -> Exit:
    state, ref = _find_workload(session, options, SCALABLE_KINDS)
    return run_plan_command(session, plan_scale(state, ref.key, options.replicas, session.profile.name), options)


def restart(session: Session, options: Namespace) -> Exit:
    state, ref = _find_workload(session, options, ROLLOUT_KINDS)
    return run_plan_command(session, plan_restart(state, ref.key, session.profile.name), options)


def set_image(session: Session, options: Namespace) -> Exit:
    state, ref = _find_workload(session, options, IMAGE_KINDS)
    container, _equals, image = options.image.rpartition("=")
    return run_plan_command(session, plan_set_image(state, ref.key, container, image, session.profile.name), options)


def rollback(session: Session, options: Namespace) -> Exit:
    state, ref = _find_workload(session, options, ROLLOUT_KINDS)
    plan = plan_rollback(state, _read_history(session, ref), options.to_revision, session.profile.name)
    return run_plan_command(session, plan, options)


def history(session: Session, options: Namespace) -> Exit:
    _state, ref = _find_workload(session, options, ROLLOUT_KINDS)
    revisions = _read_history(session, ref).revisions
    data = [
        {"revision": revision.number, "created_at": revision.created_at, "images": revision.images}
        for revision in revisions
    ]
    rows = [
        (str(revision.number), format_day_and_time(revision.created_at), ", ".join(revision.images))
        for revision in revisions
    ]
    return print_result(options, data, [(_("Revision"), _("Created"), _("Image")), *rows])


def _find_workload(session: Session, options: Namespace, kinds: Collection[Kind]) -> tuple[K3sState, ObjectRef]:
    state = read_state(session)
    return state, find_object(state, options.workload, options.namespace, kinds).ref


def _read_history(session: Session, ref: ObjectRef) -> RolloutHistory:
    return run_query(session, _("Reading…"), lambda job: load_history(session.require_manager(K3S), ref, job))
