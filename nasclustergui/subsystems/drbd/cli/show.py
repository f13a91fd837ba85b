"""The commands that show resources."""

from argparse import Namespace
from collections.abc import Iterable, Mapping

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.object_health import assess_health
from nasclustergui.console.table import print_result, print_table
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.units import DASH
from nasclustergui.session.session import Session
from nasclustergui.subsystems.drbd.facts import replica_facts, resource_facts
from nasclustergui.subsystems.drbd.health import problems
from nasclustergui.subsystems.drbd.model import DrbdState
from nasclustergui.subsystems.drbd.objects import drbd_resource_path
from nasclustergui.subsystems.drbd.status_text import resource_json, resources_table
from nasclustergui.subsystems.drbd.subsystem import DRBD


def read_state(session: Session) -> DrbdState:
    return run_query(session, _("Read the DRBD resources"), session.require_manager(DRBD).read)


def list_resources(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    data = [resource_json(resource) for resource in state.resources]
    health = assess_health(options, "drbd", state)
    data = health.add_to_json(data, [drbd_resource_path(resource.name) for resource in state.resources])
    print_result(options, data, resources_table(state.resources, health), empty_text=_("No DRBD resources"))
    _print_problems(problems(state))
    return Exit.OK


def show_resource(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    resource = state.resource(options.resource)
    health = assess_health(options, "drbd", state)
    if options.json:
        (data,) = health.add_to_json([resource_json(resource)], [drbd_resource_path(resource.name)])
        print_json(data | {"configuration": to_json_data(resource.config)})
        return Exit.OK
    print_table(resources_table([resource], health))
    _print_facts(resource.name, resource_facts(resource))
    for replica in resource.replicas:
        _print_facts(replica.node, replica_facts(state, replica))
    _print_problems(problem for problem in problems(state) if problem.subject in (resource.name, *resource.nodes))
    return Exit.OK


def _print_facts(title: str, facts: Mapping[str, str]) -> None:
    print_line()
    print_line(title)
    for name, value in facts.items():
        print_line(f"  {name}: {value or DASH}")


def _print_problems(found: Iterable[Problem]) -> None:
    for problem in found:
        print_stderr(join_sentences(problem.title, problem.text, *problem.advice))
