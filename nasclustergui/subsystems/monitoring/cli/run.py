"""Handlers of the `monitoring` commands."""

import math
from argparse import Namespace
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from operator import attrgetter
from pathlib import Path
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query, run_without_progress
from nasclustergui.console.objects import is_show_command, print_objects, select_objects
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_message, print_result
from nasclustergui.console.terminal import print_stderr, read_password_file
from nasclustergui.core.clock import wall_time
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import DASH, exact_time, format_decimal
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring import columns
from nasclustergui.subsystems.monitoring import plans as setup_plans
from nasclustergui.subsystems.monitoring.alerts import notification_plans, rule_plans, silence_plans, webhooks
from nasclustergui.subsystems.monitoring.alerts.receiver_kinds import kind_title, severity_title
from nasclustergui.subsystems.monitoring.alerts.status_text import preview_text
from nasclustergui.subsystems.monitoring.alerts.suppression import current_silences
from nasclustergui.subsystems.monitoring.dashboards import export_dashboards
from nasclustergui.subsystems.monitoring.health import delivery_problems
from nasclustergui.subsystems.monitoring.model import AlertRule, MonitoringState, NamedReceiver, Silence
from nasclustergui.subsystems.monitoring.notify_plans import plan_notifications
from nasclustergui.subsystems.monitoring.scraping.access import parse_allowed_sources
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.ui.tables.columns import build_text_rows

SEVERITIES = {"info": Severity.INFO, "warning": Severity.WARN, "critical": Severity.CRITICAL}


def read_state(session: Session) -> MonitoringState:
    """Read the state and print a note about anything that could not be read."""
    state = run_query(session, _("Read the monitoring state"), session.require_manager(MONITORING).read_once)
    for text in (*(item.error for item in state.nodes), state.store_error, state.external_error):
        if text:
            print_stderr(text)
    for key in state.invalid_keys:
        print_stderr(_("The value of the key {key} cannot be parsed.").format(key=key))
    return state


# ---- Listings and queries


def show_list(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    tables: Mapping[str, tuple[Any, Any]] = {
        "nodes": (columns.node_columns(), state.nodes),
        "targets": (columns.target_columns(), state.targets),
        "alerts": (columns.alert_columns(state), state.alerts),
        "rules": (columns.rule_columns(state), state.rules),
        "silences": (columns.silence_columns(), current_silences(state, wall_time())),
    }
    for problem in delivery_problems(state):
        print_stderr(f"{problem.title}. {problem.text}")
    table_columns, items = tables[options.listing]
    name_of = attrgetter("id" if options.listing == "silences" else "name")
    items = select_objects(options, items, name_of, is_complete=not (state.store_error or state.external_error))
    return print_objects(options, to_json_data(tuple(items)), build_text_rows(table_columns, items), _("No entries."))


def query(session: Session, options: Namespace) -> Exit:
    manager = session.require_manager(MONITORING)
    current_time = wall_time()

    def task(job: Job) -> Any:
        if options.since is None:
            return manager.query_instant(options.query, job)
        return manager.query_range(options.query, current_time - options.since, current_time, options.points, job)

    result = run_query(session, _("Query Prometheus"), task)
    series = [(curve, list(zip(curve.times.tolist(), curve.values.tolist(), strict=True))) for curve in result]
    data = [
        {"labels": dict(curve.labels), "values": [(at, value if math.isfinite(value) else None) for at, value in pairs]}
        for curve, pairs in series
    ]
    rows = [
        (curve.name or DASH, exact_time(at, current_time), format_decimal(value, 3))
        for curve, pairs in series
        for at, value in pairs
    ]
    return print_result(options, data, [(_("Series"), _("Time"), _("Value")), *rows], _("The query returned no data."))


def dashboards(session: Session, options: Namespace) -> Exit:
    """Export the Grafana dashboards. This does not contact any node."""
    written = [str(path) for path in export_dashboards(Path(options.folder))]
    return print_result(options, written, [(path,) for path in written])


# ---- Rules


def _rule_from_options(state: MonitoringState, options: Namespace) -> AlertRule:
    """Return the named rule, or a new one, with the given options applied. Raises InvalidInput."""
    rule = next((item for item in state.rules if item.name == options.name), None) or AlertRule(options.name)
    given = {
        "clear_threshold": options.clear,
        "for_seconds": options.seconds,
        "enabled": options.enabled,
        "note": options.note,
    }
    overrides: dict[str, Any] = {name: value for name, value in given.items() if value is not None}
    if options.metric is not None:
        overrides |= {"metric": options.metric, "query": ""}
    if options.query is not None:
        overrides |= {"metric": "", "query": options.query}
    for name in ("above", "below"):
        if (threshold := getattr(options, name)) is not None:
            overrides = {"clear_threshold": None} | overrides | {"threshold": threshold, "fires_above": name == "above"}
    if options.severity:
        overrides["severity"] = SEVERITIES[options.severity]
    if options.nodes is not None:
        overrides["nodes"] = tuple(options.nodes)
    return replace(rule, **overrides)


def save_rule(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    exists = any(item.name == options.name for item in state.rules)
    spec = _rule_from_options(state, options)
    if options.action == "create" and exists and spec not in state.rules:
        raise NameTaken(_("A different rule named {name} already exists.").format(name=options.name), field="name")
    if options.action == "set" and not exists:
        raise NotFound(_("There is no rule named {name}.").format(name=options.name), field="name")
    if options.action == "create" and options.above is None and options.below is None and not exists:
        raise InvalidInput(_("Specify a threshold with --above or --below."), field="limit")
    _require_nodes(session, spec.nodes)
    return plan_and_run(session, options, rule_plans.plan_save_rule, state, spec)


def preview_rule(session: Session, options: Namespace) -> Exit:
    spec = _rule_from_options(read_state(session), options)
    days = max(1, options.days)
    rule_plans.validate_rule(spec)
    result = run_query(
        session, _("Preview the rule"), lambda job: session.require_manager(MONITORING).preview_rule(spec, days, job)
    )
    return print_message(options, to_json_data(result.periods), preview_text(result, days))


def remove_rule(session: Session, options: Namespace) -> Exit:
    return plan_and_run(session, options, rule_plans.plan_delete_rule, read_state(session), options.name)


# ---- Silences, acknowledgements and receivers


def add_silence(session: Session, options: Namespace) -> Exit:
    _require_nodes(session, options.nodes)
    state = read_state(session)
    begins = wall_time() + options.later
    rules = {item.name for item in state.rules}
    prefixes = tuple(f"monitoring/{item}/" if item in rules else item for item in options.about)
    if unknown := [item for item in prefixes if "/" not in item]:
        hint = _("Specify a rule name, or a prefix of a problem key from “status --json”.")
        raise InvalidInput(_("There is no rule named {name}.").format(name=unknown[0]), field="about", hint=hint)
    spec = Silence(
        id="",
        problem_key_prefixes=prefixes,
        nodes=tuple(options.nodes),
        starts_at=begins if options.later else 0.0,  # 0 stands for the time of the plan
        ends_at=begins + options.seconds,
        reason=options.reason,
        created_by=session.user,
    )
    return plan_and_run(session, options, silence_plans.plan_silence, state, spec)


def acknowledge(session: Session, options: Namespace) -> Exit:
    if "/" not in options.problem:
        hint = _("Specify a problem key from “status --json”.")
        raise InvalidInput(
            _("There is no problem with the key {name}.").format(name=options.problem), field="problem", hint=hint
        )
    problem = Problem(options.problem, Severity.CRITICAL, options.problem)  # Acknowledge it at any severity
    return plan_and_run(
        session, options, silence_plans.plan_acknowledge, read_state(session), problem, session.user, options.note
    )


def end_silence(session: Session, options: Namespace) -> Exit:
    return plan_and_run(session, options, silence_plans.plan_end_silence, read_state(session), options.id)


def _require_nodes(session: Session, names: Any) -> None:
    for name in names:
        if session.profile.node(name) is None:
            raise InvalidInput(_("There is no node {node}.").format(node=name), field="nodes")


def list_receivers(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    current = webhooks.with_secret_references(state.receivers)
    if is_show_command(options):
        (receiver,) = select_objects(options, current.named, attrgetter("name"), is_complete=not state.store_error)
        return print_result(options, to_json_data(receiver), [_receiver_row(receiver)])
    rows = [(*current.email_addresses, *((current.smtp_server,) if current.email_addresses else ())), current.webhooks]
    table = [(name, ", ".join(item) or DASH) for name, item in zip((_("Email"), _("Webhooks")), rows, strict=True)]
    return print_result(options, to_json_data(current), [*table, *map(_receiver_row, current.named)])


def _receiver_row(receiver: NamedReceiver) -> tuple[str, str]:
    destination = receiver.recipient or webhooks.mask_url(receiver.url)
    return receiver.name, f"{kind_title(receiver.kind)} · {severity_title(receiver.severity)} · {destination}"


def set_receivers(session: Session, options: Namespace) -> Exit:
    return _run_with_receivers(session, options, notification_plans.plan_set_unnamed_receivers)


def set_up_notifications(session: Session, options: Namespace) -> Exit:
    _read_endpoints(session)
    return _run_with_receivers(session, options, partial(plan_notifications, standby_node=options.standby))


def _run_with_receivers(session: Session, options: Namespace, planner: Callable[..., Plan]) -> Exit:
    state = read_state(session)
    given = {"smtp_server": options.server, "sender": options.sender, "smtp_user": options.user, "tls": options.tls}
    overrides = {name: value for name, value in given.items() if value is not None}
    for name, addresses in {"email_addresses": options.mail, "webhooks": options.hook}.items():
        if addresses is not None:
            overrides[name] = tuple(filter(None, addresses))
    if options.hook_file:
        overrides["webhooks"] = (*overrides.get("webhooks", ()), *map(read_password_file, options.hook_file))
    password = read_password_file(options.password_file) if options.password_file else None
    return plan_and_run(
        session,
        options,
        planner,
        state,
        state.receivers._replace(**overrides),
        password,
    )


def send_test_notification(session: Session, options: Namespace) -> Exit:
    return plan_and_run(session, options, notification_plans.plan_test_notification, read_state(session))


# ---- Prometheus setup


def _read_endpoints(session: Session) -> None:
    if run_without_progress("endpoints", session.read_endpoints) is None:
        print_stderr(_("The probes are not installed or updated, because part of the cluster cannot be read."))


def setup(session: Session, options: Namespace) -> Exit:
    """Set up Prometheus. Omitted options keep their current values."""
    _read_endpoints(session)
    state = read_state(session)
    central_node = options.central_node or setup_plans.default_central_node(state)
    days = options.days
    if days is None:
        days = state.retention_days_or_default
    retention_size = state.retention_size
    if options.retention_size is not None:
        retention_size = setup_plans.parse_retention_size(options.retention_size)
    sources = None if options.allow is None else parse_allowed_sources(options.allow)
    return run_plan_command(
        session,
        setup_plans.plan_setup(
            state,
            central_node,
            days,
            session.profile.name,
            retention_size,
            allowed_sources=sources,
            standby_node=options.standby,
        ),
        options,
    )


def sync_targets(session: Session, options: Namespace) -> Exit:
    return plan_and_run(session, options, setup_plans.plan_sync_targets, read_state(session))


def remove(session: Session, options: Namespace) -> Exit:
    return plan_and_run(session, options, setup_plans.plan_remove_prometheus, read_state(session))


def plan_and_run(session: Session, options: Namespace, planner: Callable[..., Plan], *arguments: object) -> Exit:
    return run_plan_command(session, planner(*arguments, session.profile.name), options)
