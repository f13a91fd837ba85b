"""Handlers of the `k3s` commands that only read."""

import json
from argparse import Namespace
from collections.abc import Sequence
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.object_health import UNASSESSED, assess_health
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable_lines
from nasclustergui.session.session import Session
from nasclustergui.subsystems.k3s.logs import PodLogLine, PodLogQuery, read_logs
from nasclustergui.subsystems.k3s.lookup import find_object
from nasclustergui.subsystems.k3s.model import WORKLOAD_KINDS, K3sState, Kind, ObjectRef
from nasclustergui.subsystems.k3s.objects import kube_object_path
from nasclustergui.subsystems.k3s.recording import RecordedDetailKind, read_recorded_detail
from nasclustergui.subsystems.k3s.redaction import format_yaml, redact
from nasclustergui.subsystems.k3s.status_text import entry_json, list_entries, text_table
from nasclustergui.subsystems.k3s.subsystem import K3S
from nasclustergui.subsystems.k3s.tables import TableKind


def read_state(session: Session) -> K3sState:
    """Read the state, and report the servers that are not ready."""
    state = run_query(session, _("Read the K3s state"), session.require_manager(K3S).read_once)
    for server in state.api_servers:
        if server.error:
            print_stderr(server.error)
    return state


def list_objects(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    if options.namespace:
        state.require_object(ObjectRef(Kind.NAMESPACE, namespace="", name=options.namespace).key)
    listing = TableKind(options.listing)
    entries = list_entries(state, listing, options.namespace)
    has_endpoints = any(entry.kube_object.kind in (Kind.SERVICE, Kind.INGRESS) for entry in entries)
    health = assess_health(options, "k3s", state) if has_endpoints else UNASSESSED
    paths = [kube_object_path(entry.kube_object.ref) for entry in entries]
    data = health.add_to_json(list(map(entry_json, entries)), paths)
    return print_result(options, data, health.add_to_table(text_table(listing, entries), paths), _("No entries."))


def show_object(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    ref = find_object(state, options.object, options.namespace).ref
    if session.playback is not None:
        document = read_recorded_detail(session.playback, RecordedDetailKind.YAML, ref, dict)
    else:
        client = session.require_manager(K3S).client_for_node(state.queried_server)
        document = redact(run_query(session, _("Read the K3s state"), partial(client.get, ref.api_path)))
    if options.json:
        print_json(document)
    else:
        print_line(format_yaml(document).removesuffix("\n"))
    return Exit.OK


def show_logs(session: Session, options: Namespace) -> Exit:
    """Print logs. With --json, each line is a separate object, since the output may never end."""
    target = find_object(read_state(session), options.object, options.namespace, (*WORKLOAD_KINDS, Kind.POD))
    query = PodLogQuery(
        target.ref, options.container, tail=options.tail, follow=options.follow, previous=options.previous
    )

    def print_lines(lines: Sequence[PodLogLine]) -> None:
        for line in lines:
            if options.json:
                print_line(json.dumps(line._asdict()), keep_nbsp=True)
            elif line.is_notice:
                print_stderr(f"{line.pod}: {line.text}")
            else:
                print_line(f"{line.position} | {printable_lines(line.text)}", keep_nbsp=True)

    run_query(session, _("Read the logs"), partial(read_logs, session.require_manager(K3S), query, print_lines))
    return Exit.OK
