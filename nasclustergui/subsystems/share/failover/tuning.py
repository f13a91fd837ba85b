"""Measure the pool's flush latency, and shorten Ceph's timeouts if it is low."""

import json

from nasclustergui.core.command import Command, Result
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.resources import resource_text
from nasclustergui.core.units import format_decimal
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.subsystems.share.model.state import DRIVER

FAST_MILLISECONDS = 10
# With these, a slow OSD is soon taken for dead. One that is marked down six times in ten minutes exits.
SHORT_TIMEOUTS = {
    "osd_heartbeat_interval": "1",
    "osd_heartbeat_grace": "7",
    "osd_mon_report_interval": "1",
    "mon_osd_adjust_heartbeat_grace": "false",
    "mon_lease": "3",
    "mon_election_timeout": "3",
    "mon_tick_interval": "1",
    "mon_client_ping_interval": "2",
    "mon_client_ping_timeout": "6",
}


def _program() -> tuple[str, ...]:
    return ("/usr/bin/python3", "-Ic", resource_text("failover", "tune_ceph.py"))


def tuning_step(node: str, *, may_shorten_timeouts: bool) -> Step:
    settings = [f"{name}={value}" for name, value in SHORT_TIMEOUTS.items()] if may_shorten_timeouts else []
    command = Command((*_program(), FAILOVER_POOL, str(FAST_MILLISECONDS), *settings), timeout=600.0)
    return Step(_("Measure how fast Ceph flushes"), node, command, DRIVER)


def is_tuning(command: Command) -> bool:
    return FAILOVER_POOL in command.argv and command.argv[:3] == _program()


def report_tuning(node: str, result: Result, job: Job) -> None:
    try:
        figures = json.loads(result.stdout)
        milliseconds = float(figures["flush_milliseconds"])
    except (ValueError, LookupError, TypeError) as error:
        raise unexpected_output_error(node, result) from error
    text = _("Ceph stores a small write in {milliseconds} ms.").format(milliseconds=format_decimal(milliseconds, 1))
    outcome = _("Its timeouts were shortened.") if figures["short_timeouts"] else _("Its timeouts are unchanged.")
    job.set_result_summary(join_sentences(text, outcome), figures)
