"""The commands `node may-reboot` and `node prepare-reboot`."""

import time
from argparse import Namespace
from collections.abc import Collection

from nasclustergui.cluster.nodes.cli.common import print_effects, require_known_nodes
from nasclustergui.cluster.reboot.boot_readiness import plan_prepare_reboot
from nasclustergui.cluster.reboot.checks import LiveCheckResults, check_reboot_live, release_reboot, reserve_reboot
from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision, answer_for_effect, decision_data
from nasclustergui.cluster.reboot.reservation import DEFAULT_RESERVATION_SECONDS, MAX_RESERVATION_SECONDS
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.errors import InvalidInput, LockHeld, ReadOnly
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_duration
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState

EXIT_STATUSES = {RebootAnswer.GO: Exit.OK, RebootAnswer.WAIT: Exit.WAIT, RebootAnswer.NO: Exit.FAILED}
MAX_ATTEMPTS = 5  # for repeating a check that says WAIT without a time estimate, and for reserving a reboot
RETRY_INTERVAL = 2.0  # seconds
MAX_REPEATING_SECONDS = 15.0  # a check is not repeated if the answer would then take longer than this


def may_reboot(session: Session, options: Namespace) -> Exit:
    """Print the decision with its reasons. Return UNREACHABLE if nothing at all could be read."""
    require_known_nodes(session, options.names)
    hold = options.hold_for or (DEFAULT_RESERVATION_SECONDS if options.hold else 0.0)
    if (hold or options.release) and session.profile.read_only_reason:
        raise ReadOnly(session.profile.read_only_reason)
    if hold > MAX_RESERVATION_SECONDS:
        text = _("A reboot can be reserved for at most {time}.").format(time=format_duration(MAX_RESERVATION_SECONDS))
        raise InvalidInput(text, field="hold_for")
    if options.release:
        return _release(session, options)
    state, decision = run_without_progress(
        "may-reboot", lambda job: _decide_and_reserve(session, options.names, hold, job)
    )
    reserved_seconds = hold if decision.answer is RebootAnswer.GO else 0.0
    if options.json:
        print_json(decision_data(decision) | {"held_seconds": reserved_seconds or None})
    else:
        _print_decision(decision, reserved_seconds)
    read_something = any(node.online for node in state.nodes.nodes) or bool(state.states_by_subsystem)
    return EXIT_STATUSES[decision.answer] if read_something else Exit.UNREACHABLE


def prepare(session: Session, options: Namespace) -> Exit:
    """Run the fixes for the reasons against a reboot."""
    require_known_nodes(session, options.names)
    _state, decision, _checks = run_without_progress("may-reboot", lambda job: _decide(session, options.names, job))
    return run_plan_command(session, plan_prepare_reboot(decision, session.profile.name), options)


def _decide_and_reserve(
    session: Session, names: Collection[str], hold: float, job: Job
) -> tuple[ClusterState, RebootDecision]:
    """Return the decision. With `hold`, a GO is only returned once the reboot has been reserved."""
    for _attempt in range(MAX_ATTEMPTS):
        state, decision, checks = _decide(session, names, job, exclusive=bool(hold))
        if (
            not hold
            or decision.answer is not RebootAnswer.GO
            or reserve_reboot(session, checks, decision.nodes, seconds=hold, job=job)
        ):
            return state, decision
    raise LockHeld(_("Other administrators keep trying to reserve a reboot at the same time."), hint=_("Try again."))


def _decide(
    session: Session, names: Collection[str], job: Job, *, exclusive: bool = False
) -> tuple[ClusterState, RebootDecision, LiveCheckResults]:
    """Check once, and repeat a quick check that says WAIT, because estimating a heal's duration takes several readings.

    The first WAIT and its reason are shown at once. A recording has only one reading.
    """
    started_at = time.monotonic()
    attempts = 1 if session.playback else MAX_ATTEMPTS
    for attempt in range(1, attempts + 1):
        state = session.read_all_with_details(job)
        decision, checks = check_reboot_live(session, state, names, job, exclusive=exclusive)
        is_final = decision.answer is not RebootAnswer.WAIT or decision.seconds_left_range or attempt == attempts
        expected_seconds = (time.monotonic() - started_at) * (attempt + 1) / attempt + RETRY_INTERVAL
        if is_final or expected_seconds > MAX_REPEATING_SECONDS:
            break
        if attempt == 1:
            reason = decision.reasons[0].effect.title
            print_stderr(join_sentences(decision.answer.label, reason, _("Checking again for an estimate…")))
        job.sleep(RETRY_INTERVAL)
    return state, decision, checks


def _release(session: Session, options: Namespace) -> Exit:
    released = run_without_progress("release", lambda job: release_reboot(session, options.names, job))
    if options.json:
        print_json(
            {"released": [{"who": reservation.user, "nodes": list(reservation.boot_ids)} for reservation in released]}
        )
    elif released:
        print_line(
            _("Released the reservation of {who}.").format(
                who=summarize_names(reservation.user for reservation in released)
            )
        )
    else:
        print_line(_("No reboot of {nodes} is reserved.").format(nodes=summarize_names(options.names)))
    return Exit.OK


def _print_decision(decision: RebootDecision, reserved_seconds: float) -> None:
    reserved = (
        _("Reserved for {time}, or until the reboot has finished.").format(time=format_duration(reserved_seconds))
        if reserved_seconds
        else ""
    )
    print_line(
        join_sentences(
            f"{decision.answer.label}. {decision.title}", decision.alternative_text, decision.shutdown_hint, reserved
        )
    )
    marks = {RebootAnswer.GO: "+", RebootAnswer.WAIT: "~", RebootAnswer.NO: "-"}
    print_effects(
        ((marks[answer_for_effect(effect)], effect) for _service, effect in decision.reasons), decision.read_at
    )
    if decision.remedy_hint:
        print_line(decision.remedy_hint)
