"""Shows, confirms and runs a plan on the command line, with the same executor as the window."""

import shlex
from argparse import Namespace
from collections.abc import Callable, Iterator, Sequence
from dataclasses import asdict, replace
from typing import TYPE_CHECKING, Any, Protocol

from nasclustergui.console.ensure import cause_for_ensure_option, made_changes, reject_noop_plan
from nasclustergui.console.exit_codes import Exit, exit_code
from nasclustergui.console.job_runner import Interrupted, run_job
from nasclustergui.console.terminal import (
    ask_line,
    ask_yes_no,
    error_data,
    is_interactive,
    print_error,
    print_json,
    print_line,
    print_script,
    print_stderr,
)
from nasclustergui.core.errors import Cancelled, LockHeld, NasError, NotConfirmed
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.outcome import StepOutcome, StepState
from nasclustergui.core.plan import Plan, is_confirmed, location_label, required_confirmation
from nasclustergui.core.plan_json import plan_data, plan_id
from nasclustergui.core.profile import Profile
from nasclustergui.core.recipe import with_steps_of_chained_plans
from nasclustergui.core.script import consequence_lines, housekeeping_lines, risk_label, to_script
from nasclustergui.core.side_effects import FAILED_CHECK, NEW_OUTAGE
from nasclustergui.core.text import elide_scripts
from nasclustergui.core.units import format_duration

if TYPE_CHECKING:
    from nasclustergui.execution.executor import Executor

_COMMAND_PREFIX = "     $ "
SecretResultReader = Callable[[], tuple[str, dict[str, object]]]  # Returns a text and the same for `--json`


class PlanSession(Protocol):
    """The parts of an open cluster that are needed to run a plan."""

    user: str
    executor: Executor


def run_plan_command(
    session: PlanSession, plan: Plan, options: Namespace, *, read_secret_result: SecretResultReader | None = None
) -> Exit:
    """Show, confirm and run a plan according to the common options (`--dry-run`, `--yes`, `--json` …).

    `read_secret_result` is called if the plan succeeds. What it returns is printed, but reaches no log.
    Raises the error that prevents the plan if nothing has run yet.
    """
    executor = session.executor
    plan = plan.with_author(session.user)
    if options.ensure:
        reject_noop_plan(plan)
    plan = executor.announce_closing(plan, Job(plan.title))
    if options.script:
        script = to_script(plan, executor.profile)
        if options.json:
            print_json({"script": script})
        else:
            print_script(script.removesuffix("\n"))
        return Exit.OK
    if options.dry_run:
        _print_outcome(plan, executor.dry_run(plan, Job(plan.title)), "dry run", options)
        return Exit.OK
    return _run_plan(executor, plan, _confirm(executor, plan, options), options, read_secret_result)


def _confirm(executor: Executor, plan: Plan, options: Namespace) -> str:
    """Return the name that the user typed, or "" if none is required.

    Raises NotConfirmed, ReadOnly or InvalidInput.
    """
    name = required_confirmation(plan, executor.profile)
    executor.require_runnable(plan, typed_confirmation=name)  # Refuse a plan that cannot run before prompting.
    typed: str = options.confirm
    if name and plan.accepts_cluster_name and typed.strip() == executor.profile.name.strip():
        typed = name
    if options.yes and is_confirmed(plan, executor.profile, typed):
        if not options.json:
            for line in consequence_lines(replace(plan, consequences=plan.access_changes)):
                print_line(line)
            print_warnings(plan)
        return typed
    if not is_interactive():
        raise _not_confirmed_error(plan, name, options)
    for line in plan_lines(plan, executor.profile):
        print_stderr(line)
    if name and not typed:
        typed = ask_line(_("Type {name} to continue: ").format(name=name))
    elif not options.yes and not ask_yes_no(_("Continue? [y/N] ")):
        raise _not_confirmed_error(plan, name, options)
    if not is_confirmed(plan, executor.profile, typed):
        raise _not_confirmed_error(plan, name, options)
    return typed


def print_warnings(plan: Plan) -> None:
    """Print the warnings of a plan that is not shown. Changes of access are printed separately."""
    for consequence in plan.consequences:
        if consequence.severity >= Severity.WARN and consequence not in plan.access_changes:
            print_stderr(f"- {join_sentences(consequence.title, consequence.text)}")


def _not_confirmed_error(plan: Plan, name: str, options: Namespace) -> NotConfirmed:
    error = NotConfirmed(name)
    missing_options = [] if options.yes else ["--yes"]
    if name and options.confirm != name:
        missing_options.append(f"--confirm {shlex.quote(name)}")
    error.hint = _("Review the plan with --dry-run. To run it without a prompt, add {options}.").format(
        options=" ".join(missing_options)
    )
    if plan.opens_to_everyone:
        error.hint = f"{_('This plan opens restricted files to everyone.')} {error.hint}"
    return error


def _run_plan(
    executor: Executor, plan: Plan, confirmed: str, options: Namespace, read_secret_result: SecretResultReader | None
) -> Exit:
    outcomes: list[StepOutcome] = []
    job = Job(plan.title)

    def task(running: Job) -> tuple[StepOutcome, ...]:
        return executor.run(
            plan, running, typed_confirmation=confirmed, outcomes=outcomes, lock_timeout=options.wait_lock
        )

    try:
        run_job(job, task)
    except (Interrupted, Cancelled) as stopped:
        _print_outcome(plan, outcomes, "cancelled", options)
        return stopped.exit_code if isinstance(stopped, Interrupted) else Exit.CANCELLED
    except NasError as error:
        if options.ensure and made_changes(outcomes) is False and (cause := cause_for_ensure_option(error)):
            raise cause from error
        if isinstance(error, LockHeld):
            error.hint = f"{error.hint} {_('Use --wait-lock SECONDS to wait for the lock.')}"
        error.hint = " ".join((error.hint, *job.side_effects.lines())).strip()  # Of a plan that this one followed.
        code = exit_code(error)
        states = {Exit.UNKNOWN: "unknown", Exit.NOT_IN_EFFECT: "not in effect"}
        _print_outcome(plan, outcomes, state=states.get(code, "failed"), options=options, error=error)
        return code
    if read_secret_result is not None:
        try:
            job.result_text, job.result_data = read_secret_result()
        except NasError as error:
            _print_outcome(plan, outcomes, "done", options, error=error)
            return exit_code(error)
    _print_outcome(plan, outcomes, job.side_effects.outcome, options, job=job)
    return {NEW_OUTAGE: Exit.NEW_OUTAGE, FAILED_CHECK: Exit.NOT_IN_EFFECT}.get(job.side_effects.outcome, Exit.OK)


def _print_outcome(
    plan: Plan,
    outcomes: Sequence[StepOutcome],
    state: str,
    options: Namespace,
    error: NasError | None = None,
    job: Job | None = None,
) -> None:
    result = {"result": job.result_data} if job and job.result_data else {}
    if options.json:
        data: dict[str, Any] = {"state": state, "changed": made_changes(outcomes)}
        full_plan = with_steps_of_chained_plans(plan)
        data["plan"] = {"id": plan_id(plan), **plan_data(full_plan)}
        data["steps"] = [asdict(outcome) for outcome in outcomes]
        if state == "dry run":
            for step_data, step in zip(data["steps"], full_plan.steps, strict=False):
                step_data["command"] = step.command_text
        if job is not None:
            data["side_effects"] = job.side_effects.json_data()
        print_json(data | result | (error_data(error) if error else {}))
        return
    if state == "dry run":
        print_plan(plan)
        return
    if error is not None:
        print_error(error)
    for outcome in outcomes:
        print_line(f"{outcome.number}. {outcome.title} ({location_label(outcome.node)}): {_state_label(outcome)}")
    if result and job:
        print_line(job.result_text)
    for line in job.side_effects.lines() if job else ():
        print_line(line)
    summaries = {
        "done": _("Done."),
        NEW_OUTAGE: _("Applied, but there is a new outage."),
        FAILED_CHECK: _("Applied, but the result does not work."),
        "cancelled": _("Cancelled."),
        "unknown": _("Outcome unknown."),
        "not in effect": _("Applied, but not in effect."),
    }
    print_line(summaries.get(state, _("Failed.")))


def _state_label(outcome: StepOutcome) -> str:
    labels = {
        StepState.NOT_RUN: _("not run"),
        StepState.RUNNING: _("started"),
        StepState.DONE: _("done"),
        StepState.FAILED: _("failed"),
        StepState.UNKNOWN: _("unknown"),
        StepState.UNDONE: _("rolled back"),
        StepState.NOT_IN_EFFECT: _("applied, but not in effect"),
    }
    return labels[outcome.state]


def print_plan(plan: Plan) -> None:
    """Print the plan to standard output. Commands are printed verbatim, except that scripts are abbreviated."""
    for line in plan_lines(plan):
        print_line(line, keep_nbsp=line.startswith(_COMMAND_PREFIX))


def plan_lines(plan: Plan, profile: Profile | None = None) -> Iterator[str]:
    cluster_label = f"{plan.cluster} ({profile.environment.value})" if profile else plan.cluster
    yield _("{title} (cluster {cluster}). Risk: {risk}.").format(
        title=plan.title, cluster=cluster_label, risk=risk_label(plan.risk)
    )
    yield from (f"  {line}" for line in consequence_lines(plan))
    full_plan = with_steps_of_chained_plans(plan)
    steps = full_plan.steps
    for number, step in enumerate(steps, 1):
        undo = f" [{step.undo_text}]" if step.undo_text else ""
        yield f"{number}. {step.title} ({step.location}){undo}"
        yield _COMMAND_PREFIX + elide_scripts(step.command_text).replace("\n", "\n       ")
    if any(elide_scripts(step.command_text) != step.command_text for step in steps):
        yield _("“…” stands for a script. Use --dry-run --json to see it.")
    for prompt in plan.auto_confirmed_prompts:
        yield _("Automatically confirmed: {prompt}").format(prompt=prompt)
    for description in full_plan.expected_results:
        yield _("To be verified: {condition}").format(condition=description)
    for reason in full_plan.unverified_reasons:
        yield _("Not verified: {reason}").format(reason=reason)
    yield from housekeeping_lines(plan)
    if plan.undo_text:
        yield _("Undo: {undo}").format(undo=plan.undo_text)
    if plan.estimated_seconds is not None:
        yield _("Estimated duration: {time}.").format(time=format_duration(plan.estimated_seconds))
