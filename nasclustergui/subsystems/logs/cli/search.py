"""The `logs search` command."""

import re
import time
from argparse import Namespace
from collections.abc import Collection
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.console.time_arguments import parse_time_us
from nasclustergui.core.errors import InvalidInput, NasError, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.remote.http import HttpService
from nasclustergui.session.session import Session
from nasclustergui.subsystems.logs.cli import node_logs
from nasclustergui.subsystems.logs.cli.printing import follow_and_print, last_entries
from nasclustergui.subsystems.logs.collect.read import read_log_collection
from nasclustergui.subsystems.logs.loki_session import LokiSession
from nasclustergui.subsystems.logs.model import LogEntry, LogQuery, LogSeverity, NodeLogInventory
from nasclustergui.subsystems.logs.read.formatting import entry_json, format_entry
from nasclustergui.subsystems.logs.read.logql import build_logql
from nasclustergui.subsystems.logs.read.loki import (
    LOKI_SOURCE,
    LokiLogs,
    loki_logs_for_query,
    loki_of_profile,
    loki_on_node,
    read_labels,
)
from nasclustergui.subsystems.logs.read.reader import read_log_inventory


def search(session: Session, options: Namespace) -> Exit:
    """Print the most recent matching lines and, with `--follow`, new ones as they arrive."""
    query = LogQuery(
        nodes=(), since_us=parse_time_us(options.since, "since"), until_us=parse_time_us(options.until, "until")
    )
    service = run_without_progress("logs", lambda job: _find_loki(session, options.on, job))
    if service is None:
        return _search_without_loki(session, options)
    print_stderr(_("Searching Loki on {node}.").format(node=service.name))
    logql = run_without_progress("logs", lambda job: _build_query(service, options, job))
    loki = loki_logs_for_query(session.nodes, service, logql)
    if options.follow:
        now = time.time_ns()
        # fail early if Loki rejects the query
        run_without_progress("logs", lambda job: loki.read_lines(now - 10**9, now, job, limit=1))
        reader = LokiSession(session.nodes, service, logql, query, page_size=max(options.number, 1))
        run_without_progress("logs", partial(follow_and_print, reader, options, lambda _entry: True))
        return Exit.OK
    entries, omissions = run_without_progress("logs", lambda job: _read_last_entries(loki, query, options.number, job))
    for omission in omissions:
        print_stderr(omission.message_with_hint)
    if options.json:
        print_json(
            {"query": loki.logql, "entries": [entry_json(entry) for entry in entries], "complete": not omissions}
        )
    else:
        for entry in entries:
            print_line(format_entry(entry), keep_nbsp=True)
    return Exit.OK


def _build_query(service: HttpService, options: Namespace, job: Job) -> str:
    severity = LogSeverity[options.severity.upper()]
    if options.query:
        if options.label or options.text or severity:
            raise InvalidInput(_("A LogQL query cannot be combined with labels, text or severity."), field="query")
        return str(options.query)
    selected = []
    for label in options.label:
        name, equals, value = label.partition("=")
        if not (name.isidentifier() and name.isascii() and equals and value):
            raise InvalidInput(_("“{text}” is not a label in the form NAME=VALUE.").format(text=label), field="label")
        selected.append((name, value))
    labels: Collection[str] = [name for name, _value in selected if name != "detected_level"]
    labels = labels or read_labels(service, job)
    if not labels:
        print_stderr(_("Loki has not received any log lines in the last 30 days."))
    return build_logql(selected, labels, text=options.text, is_regex=False, severity=severity)


def _find_loki(session: Session, node: str, job: Job) -> HttpService | None:
    """Return the Loki on `node`, or else the profile's, or else the first one found."""
    if node:
        if node not in session.nodes:
            raise InvalidInput(_("There is no node {node}.").format(node=node), field="on")
        return loki_on_node(session.nodes[node], read_log_inventory(session.nodes[node], job).loki_address)
    if loki := loki_of_profile(session.profile, session.nodes):
        return loki
    results = gather_outcomes({name: partial(read_log_inventory, session.nodes[name]) for name in session.nodes}, job)
    for name, logs in results.items():
        if isinstance(logs, NodeLogInventory) and logs.is_loki_listening:
            return loki_on_node(session.nodes[name], logs.loki_address)
    return None


def _search_without_loki(session: Session, options: Namespace) -> Exit:
    """Search like `node logs all` if the logs are collected with rsyslog."""
    collector = run_without_progress("logs", partial(read_log_collection, session.nodes)).collector
    if collector is None or options.query or options.label:
        hint = _("Set it up with “logs setup-loki”, or search the nodes' own logs with “node logs all --grep TEXT”.")
        raise NotFound(_("Loki is not running on any node."), hint=hint)
    text = _("Searching the nodes' own logs and, for offline nodes, the log collector on {node}.")
    print_stderr(text.format(node=collector.node))
    selection = {"names": ["all"], "grep": re.escape(options.text), "unit": "", "source": []}
    return node_logs.logs(session, Namespace(**vars(options) | selection))


def _read_last_entries(loki: LokiLogs, query: LogQuery, number: int, job: Job) -> tuple[list[LogEntry], list[NasError]]:
    """Return the entries, and what could not be read."""
    omissions = []
    entries: list[LogEntry] = []
    before = None
    while len(entries) < max(number, 1):
        page = loki.read_page(LOKI_SOURCE, query, before, count=max(number, 1) - len(entries), job=job)
        entries = [*page.entries, *entries]
        if page.missing_entries_error is not None:
            omissions.append(page.missing_entries_error)
        before = page.older_position
        if before is None:
            break
    return list(last_entries(entries, number)), omissions
