"""`status --check` for Nagios, Icinga and cron: no output while healthy, else one line and a plugin exit status."""

import time
from argparse import Namespace
from enum import IntEnum
from functools import partial
from itertools import chain

from nasclustergui.cli.session import open_session
from nasclustergui.cluster.verdict import compute_verdict, find_problems
from nasclustergui.console.job_runner import Interrupted, run_job
from nasclustergui.console.terminal import (
    OutputError,
    error_data,
    handle_output_error,
    print_json,
    print_line,
    print_stderr,
)
from nasclustergui.core import bugs
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext, pgettext
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes, time_limited_job
from nasclustergui.core.units import format_duration
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState

DEFAULT_TIMEOUT = 30.0  # seconds; Nagios and Icinga abort a check after 60 s, and detecting an offline node takes 8 s
REPORT_SECONDS = 0.5  # kept free at the end of the timeout


class PluginStatus(IntEnum):
    """The exit statuses of a monitoring plugin."""

    OK = 0
    WARNING = 1
    CRITICAL = 2
    UNKNOWN = 3


def check(options: Namespace) -> int:
    """Read the cluster and report its status. Any error gives UNKNOWN; only a signal ends the command differently."""
    try:
        return _report(_read_with_timeout(options), options)
    except Interrupted:
        raise
    except (BrokenPipeError, OutputError) as error:
        handle_output_error(error)
    except NasError as error:
        _report_error(error, options)
    except Exception as error:
        bugs.log_bug(error)
        print_stderr(bugs.format_traceback(error))
        _report_error(bugs.as_nas_error(error), options)
    return PluginStatus.UNKNOWN


def _read_with_timeout(options: Namespace) -> ClusterState:
    """Read the whole cluster once within the timeout. Raises NasError."""
    limit = DEFAULT_TIMEOUT if options.timeout is None else options.timeout
    read_state = partial(_read_state, options, time.monotonic() + limit - REPORT_SECONDS)
    try:
        # `gather_outcomes` returns at once when the job is cancelled, even if the reading hangs.
        with time_limited_job(Job("check", unlisted=True, is_poll=True), limit) as job:
            answer = run_job(job, partial(gather_outcomes, {"state": read_state}))["state"]
    except Cancelled:
        text = _("The cluster could not be read within {time}.").format(time=format_duration(limit))
        hint = _("Run “nasclustergui status” for details, or allow more time with --timeout.")
        raise NasError(text, hint=hint) from None
    if isinstance(answer, NasError):
        raise answer
    return answer


def _read_state(options: Namespace, probe_until: float, job: Job) -> ClusterState:
    """Read and probe. Hung probes are given up at a monotonic time, so that what has been read is still reported."""
    with open_session(options) as session:
        state = session.read_all_with_details(job)
        return session.add_probe_results(state, job, time_limit=max(0.0, probe_until - time.monotonic()))


def _report(state: ClusterState, options: Namespace) -> PluginStatus:
    status, line = plugin_result(state)
    if options.json:
        from nasclustergui.cli.status import status_data

        print_json(status_data(state))
    elif status is not PluginStatus.OK:
        _print_plugin_line(f"{state.profile.name}: {line}")
    return status


def plugin_result(state: ClusterState) -> tuple[PluginStatus, str]:
    """Return the plugin status and its explanation.

    If part of the cluster could not be read, the status is CRITICAL if the overall status is critical and not every
    login was rejected, and otherwise UNKNOWN.
    """
    current_problems = find_problems(state)
    verdict = compute_verdict(state, current_problems)
    unreadable = unreadable_reason(state)
    # if every login was rejected, nothing is known about the cluster
    any_login_accepted = any(node.connection_state is not LinkState.LOGIN_REFUSED for node in state.nodes.nodes)
    if (verdict.severity >= Severity.CRITICAL and any_login_accepted) or not unreadable:
        status = _PLUGIN_STATUSES[verdict.severity]
        label = _plugin_label(verdict.severity)
        title = f"{verdict.title.rstrip('.')}. {unreadable}" if unreadable else verdict.title
    else:
        status = PluginStatus.UNKNOWN
        label = _plugin_label(Severity.UNKNOWN)
        title = unreadable
    # silenced problems are not counted
    other_count = sum(
        not item.silence_reason for item in current_problems[1:] if verdict.most_urgent_problem is not None
    )
    others = (
        ngettext("{n} more problem.", "{n} more problems.", other_count).format(n=other_count) if other_count else ""
    )
    return status, " ".join(part for part in (f"{label}.", title.rstrip(".") + ".", others) if part)


_PLUGIN_STATUSES = {
    Severity.OK: PluginStatus.OK,
    Severity.INFO: PluginStatus.OK,
    Severity.BUSY: PluginStatus.OK,
    Severity.UNKNOWN: PluginStatus.UNKNOWN,
    Severity.WARN: PluginStatus.WARNING,
    Severity.CRITICAL: PluginStatus.CRITICAL,
}


def _plugin_label(severity: Severity) -> str:
    """Return the first words of the plugin line. They differ from the window's labels because scripts match them."""
    labels = {
        Severity.BUSY: pgettext("status --check", "Works by itself"),
        Severity.UNKNOWN: pgettext("status --check", "Not known"),
        Severity.WARN: pgettext("status --check", "Needs attention"),
        Severity.CRITICAL: pgettext("status --check", "Act now"),
    }
    return labels.get(severity, _("Healthy"))


def unreadable_reason(state: ClusterState) -> str:
    """Return why part of the cluster could not be read, or ""."""
    partial_errors = (
        str(reason)
        for subsystem, subsystem_state in state.subsystem_states
        if (reason := subsystem.partial_read_error(subsystem_state)) is not None
    )
    unread = (_("{service} status is unavailable").format(service=item.name) for item in state.never_read_subsystems)
    return next(chain(map(str, state.read_errors.values()), partial_errors, unread), "")


def _report_error(error: NasError, options: Namespace) -> None:
    try:
        if options.json:
            print_json(error_data(error))
        else:
            _print_plugin_line(f"{_plugin_label(Severity.UNKNOWN)}. {error.message_with_hint}")
    except (BrokenPipeError, OutputError) as write_error:
        handle_output_error(write_error)


def _print_plugin_line(text: str) -> None:
    """Print the text as one line without "|", which introduces performance data in plugin output."""
    print_line(" ".join(text.replace("|", "/").split()))
