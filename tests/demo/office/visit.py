"""Record one visit to a lab: `python -m tests.demo.office.visit`, in the lab's network.

A visit has a process and a window of its own, so it does not hold up the window that records the course of events.
"""

import argparse
import re
import sys
from contextlib import closing
from functools import partial
from pathlib import Path
from unittest.mock import patch

from nasclustergui.cluster.activity.read import measure_activity
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import Profile
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.profiles import load_profile
from nasclustergui.recording.anonymize import word_replacer
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.session import Session
from nasclustergui.subsystems.docker.recording import record_logs
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.window.live_actions import needs_live_cluster
from tests.demo.office import names
from tests.demo.office.queries import QueryRecorder, load_queries, recording_queries, repeat_queries, save_queries
from tests.demo.office.visit_backups import browse_backups
from tests.demo.office.volumes import inspect_destinations, read_volumes
from tests.demo.walk.commands import read_commands, run_command
from tests.demo.walk.forms import sample_texts
from tests.demo.walk.walker import Visit, Walker
from tests.lab.app import App, wait_for
from tests.lab.paths import node_address

CONNECT_TIMEOUT = 20.0
READ_TIMEOUT = 180.0
SAMPLE_INTERVAL = 10.0  # The charts come from the other window.
UNUSED_ADDRESS = node_address(67)


def main(words: list[str]) -> int:
    options = _parse_arguments(words)
    profile = load_profile(options.profile)
    with recording_queries(options.output, profile, options.valid_from) as recorder:
        if options.pages or options.actions:
            _walk(options, recorder)
        if options.commands:
            _run_commands(options, recorder)
        with closing(Session(profile)) as session:
            session.start_recording(recorder)
            session.nodes.connect_all(CONNECT_TIMEOUT)
            _read(session, options, recorder)
        save_queries(recorder.queries, options.output)
    return 0


def _parse_arguments(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("profile", type=Path)
    parser.add_argument("output", type=Path)
    parser.add_argument("--valid-from", type=float, help="the Unix time since which the cluster is as it is now")
    parser.add_argument("--pages", default="", help="walk the pages whose IDs match this pattern")
    parser.add_argument("--actions", default="", help="run the actions whose IDs match this pattern")
    parser.add_argument("--commands", default="", help="run the read commands that match this pattern")
    parser.add_argument("--machines", choices=("disks", "all"), help="read the nodes' details")
    parser.add_argument("--volumes", action="store_true", help="read what the volumes' tabs show on request")
    parser.add_argument("--destinations", action="store_true", help="inspect each disk as the place for a new brick")
    parser.add_argument("--activity", action="store_true", help="measure the nodes' activity")
    parser.add_argument("--repeat", type=Path, help="repeat the commands of this earlier visit")
    parser.add_argument("--browse", nargs="*", default=[], metavar="VOLUME:FOLDER", help="browse these backups")
    return parser.parse_args(words)


def _walk(options: argparse.Namespace, recorder: QueryRecorder) -> None:
    App.SAMPLE_INTERVAL = SAMPLE_INTERVAL
    with closing(App(options.profile, recorder=recorder)) as app:
        controller = app.controller
        app.frame.setUpdatesEnabled(False)
        wait_for(lambda: not controller.state.never_read_subsystems, READ_TIMEOUT)
        wait_for(lambda: controller.disks or "gluster" not in controller.pollers, CONNECT_TIMEOUT)
        walker = Walker(
            app.workspace,
            texts=sample_texts("zinnia", UNUSED_ADDRESS),  # If a form takes it as a secret, it is masked everywhere.
            count_queries=recorder.count_queries,
            patience=1,
            on_visit=_print_visit,
            presses_buttons=False,
        )
        walker.freeze_state()
        app.workspace.machine_monitor._poller.stop()
        if options.pages:
            walker.visit_pages(page for page in app.frame.pages if re.match(options.pages, page))
        if options.actions:
            items = (item for item in walker.declared_items() if re.match(options.actions, item.action_id))
            walker.run_actions(item for item in items if not needs_live_cluster(item.action_id))


def _print_visit(visit: Visit) -> None:
    print(*visit, sep=" | ", flush=True)


def _run_commands(options: argparse.Namespace, recorder: QueryRecorder) -> None:
    def recorded_nodes(profile: Profile, credentials: Credentials) -> SshNodes:
        nodes = SshNodes(profile, credentials)
        nodes.start_recording(recorder)
        return nodes

    with_lab_names = word_replacer({new: old for old, new in names.table().items() if old.startswith("node")})
    with patch("nasclustergui.cli.session.SshNodes", recorded_nodes):
        for line in read_commands():
            if re.match(options.commands, line):
                status, _output = run_command(f"--cluster {options.profile} {with_lab_names(line)}")
                print(line, status, sep=" | ", flush=True)


def _read(session: Session, options: argparse.Namespace, recorder: QueryRecorder) -> None:
    job = Job("visit")
    if options.repeat is not None:
        queries = {query: None for query in load_queries(options.repeat) if query not in recorder.queries}
        repeat_queries(session, queries, job)
    if options.machines:
        _read_machines(session, job, with_updates=options.machines == "all")
    if options.volumes:
        read_volumes(session, recorder, job)
    if options.destinations:
        inspect_destinations(session, job)
    for place in options.browse:
        volume, _colon, folder = place.partition(":")
        browse_backups(session, volume, job, top=folder)
    repeat_queries(session, dict.fromkeys(recorder.disturbed_queries), job)
    if options.activity:
        measure_activity(session.nodes, job)
    if (docker := session.manager(DOCKER)) is not None:
        record_logs(recorder, docker.read(job), docker.stream_logs, job)


def _read_machines(session: Session, job: Job, *, with_updates: bool) -> None:
    """Read what the Nodes page shows. A walk would read one node after the other, which takes minutes."""
    inspector = session.nodes_manager.inspector

    def read(name: str, job: Job) -> None:
        inspector.read_facts(name, job)
        inspector.read_smart(name, job)
        session.nodes_manager.survey_disks(name, job)
        if with_updates:
            inspector.read_updates(name, job)

    gather_outcomes({name: partial(read, name) for name in session.nodes.online_names()}, job)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
