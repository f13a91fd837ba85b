"""Add the nodes' logs and the audit log, which a window does not record."""

import time

from nasclustergui.core.job import Job
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.audit_stream import AUDIT_STREAM, audit_entries_between
from nasclustergui.recording.file import RecordingFile, StreamEntry
from nasclustergui.session.session import Session
from nasclustergui.subsystems.logs.read.fetching import fetch_logs
from tests.demo.office.names import CLUSTER

MAX_ENTRIES = 500  # per node and period


def add_node_logs(session: Session, file: RecordingFile, since: float, until: float) -> None:
    nodes = [session.nodes[name] for name in session.nodes.online_names()]
    logs = fetch_logs(nodes, since, until, Job("logs"), MAX_ENTRIES)
    file.add(logs.source_listings, logs.streams)


def add_audit_log(session: Session, file: RecordingFile) -> None:
    identity = {"who": {"user": "admin", "host": "workstation", "login": "root"}, "cluster": CLUSTER}
    changes = audit_entries_between(session.audit.path, session.profile.name, 0.0, time.time())
    file.add((), {AUDIT_STREAM: [StreamEntry(at, dump_masked(entry | identity)) for at, entry in changes]})
