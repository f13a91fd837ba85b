"""The `node logs` command."""

import re
from argparse import Namespace
from collections.abc import Callable
from dataclasses import replace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.console.time_arguments import parse_time_us
from nasclustergui.core.errors import InvalidInput, NasError, SudoRefused
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.session.session import Session
from nasclustergui.subsystems.logs.cli.printing import EntryFilter, follow_and_print, last_entries
from nasclustergui.subsystems.logs.manager import LogQuerySession
from nasclustergui.subsystems.logs.model import (
    LogPage,
    LogPosition,
    LogQuery,
    LogSeverity,
    NodeLogInventory,
    describe_clock_skew,
)
from nasclustergui.subsystems.logs.read.formatting import entry_json, format_entry
from nasclustergui.subsystems.logs.read.reader import find_collected_logs, read_log_inventory, read_page
from nasclustergui.subsystems.logs.read.timeline import LogTimeline, SourceKey, text_filter


def logs(session: Session, options: Namespace) -> Exit:
    """Print the merged logs. If some nodes do not respond, report them, print the rest and exit with 1."""
    names = _selected_nodes(session, options.names)
    try:
        match = text_filter(options.grep, is_regex=True)
    except re.error as error:
        raise InvalidInput(_("Invalid regular expression: {reason}.").format(reason=error), field="grep") from error
    severity = LogSeverity[options.severity.upper()]
    since = parse_time_us(options.since, "since")
    until = parse_time_us(options.until, "until")
    query = LogQuery(
        nodes=names, sources=frozenset(), unit=options.unit, min_severity=severity, since_us=since, until_us=until
    )
    if options.follow:
        run_without_progress("logs", lambda job: _follow(session, query, options, match, job=job))
        return Exit.OK
    timeline, errors = run_without_progress("logs", lambda job: _read_timeline(session, query, options, match, job=job))
    matching = last_entries(
        [entry for entry in timeline.entries[timeline.first_visible_index :] if match(entry)], options.number
    )
    if options.json:
        print_json({"entries": [entry_json(entry) for entry in matching], "errors": [str(error) for error in errors]})
    else:
        for entry in matching:
            print_line(format_entry(entry), keep_nbsp=True)
        for failure in errors:
            print_stderr(str(failure))
    return Exit.FAILED if errors else Exit.OK


def _selected_nodes(session: Session, requested: list[str]) -> tuple[str, ...]:
    known = [node.name for node in session.profile.nodes]
    for name in requested:
        if name not in known and name != "all":
            hint = _("Nodes: {names}").format(names=", ".join(known))
            raise InvalidInput(_("There is no node {node}.").format(node=name), field="names", hint=hint)
    return tuple(known) if "all" in requested else tuple(dict.fromkeys(requested))


def _with_sources(query: LogQuery, logs: NodeLogInventory, requested: list[str]) -> LogQuery:
    """Restrict the query to the node's sources that match `requested`. Raises InvalidInput."""
    if not requested:
        return query
    matching = (
        candidate
        for candidate in logs.sources
        for word in requested
        if word == candidate.kind.value or word in candidate.id
    )
    ids = frozenset(source.id for source in matching)
    if not ids:
        text = _("{node}: no log matches {names}.").format(node=logs.node, names=", ".join(requested))
        hint = _("Available: {names}").format(names=", ".join(source.id for source in logs.sources))
        raise InvalidInput(text, field="source", hint=hint)
    return replace(query, sources=ids)


def _read_timeline(
    session: Session, query: LogQuery, options: Namespace, match: EntryFilter, job: Job
) -> tuple[LogTimeline, list[NasError]]:
    """Read pages from all sources until there are enough entries without a gap."""
    nodes = {name: session.nodes[name] for name in query.nodes}
    listed = gather_outcomes({name: partial(read_log_inventory, node) for name, node in nodes.items()}, job)
    errors = [answer for answer in listed.values() if isinstance(answer, NasError)]
    logs = {name: answer for name, answer in listed.items() if isinstance(answer, NodeLogInventory)}
    for name in [name for name in nodes if name not in logs]:
        if not session.playback and (collected := find_collected_logs(session.nodes, name, job)) is not None:
            logs[name] = collected
            nodes[name] = session.nodes[collected.node_to_read_from]
            print_stderr(
                _("{node}: showing the logs that {other} collected from it.").format(
                    node=name, other=collected.collector_node
                )
            )
    queries = {name: _with_sources(query, node_logs, options.source) for name, node_logs in logs.items()}
    timeline = LogTimeline(
        {name: node_logs.clock_skew for name, node_logs in logs.items()} if options.corrected else None
    )
    for node_logs in logs.values():
        if text := describe_clock_skew(node_logs):
            print_stderr(text)
        if not node_logs.as_root:
            errors.append(SudoRefused(node_logs.node, _("read as the login user, who may see fewer entries than root")))

    def task(source_key: SourceKey, position: LogPosition | None) -> Callable[[Job], LogPage]:
        name, source_id = source_key
        node = nodes[name]
        query = queries[name]
        node_logs = logs[name]
        source = next(source for source in node_logs.sources if source.id == source_id)
        return lambda inner: read_page(
            node, node_logs, source, query, before=position, count=max(200, count), job=inner
        )

    count = max(options.number, 1)
    next_pages: dict[SourceKey, LogPosition | None] = {
        (name, source.id): None
        for name, node_logs in logs.items()
        for source in queries[name].selected_sources(node_logs)
    }
    while next_pages:
        answers = gather_outcomes(
            {" ".join(source_key): task(source_key, position) for source_key, position in next_pages.items()},
            job,
        )
        pages = [answer for answer in answers.values() if isinstance(answer, LogPage)]
        errors += [error for page in pages for error in (page.error, page.missing_entries_error) if error is not None]
        for page in pages:
            timeline.add_page(page)
        if sum(map(match, timeline.entries[timeline.first_visible_index :])) >= count:
            break
        if timeline.is_full():
            if timeline.has_older():
                print_stderr(_("Older entries were not searched. Select an earlier time range or fewer sources."))
            break
        failed = {(page.node, page.source) for page in pages if page.error is not None}
        next_pages = {
            source_key: position for source_key, position in timeline.next_to_read().items() if source_key not in failed
        }
    return timeline, errors


def _follow(session: Session, query: LogQuery, options: Namespace, match: EntryFilter, job: Job) -> None:
    """Print new entries until the job is cancelled."""
    if options.source:
        listed = gather_outcomes({name: partial(read_log_inventory, session.nodes[name]) for name in query.nodes}, job)
        known = (logs for logs in listed.values() if isinstance(logs, NodeLogInventory))
        ids = [_with_sources(query, logs, options.source).sources for logs in known]
        query = replace(query, sources=frozenset().union(*ids))
    follow_and_print(LogQuerySession(session.nodes, query, page_size=max(options.number, 1)), options, match, job)
