"""The `node simulate-failure` command."""

from argparse import Namespace

from nasclustergui.cluster.impact.simulation import (
    FailureSimulation,
    disk_contents,
    fault_tolerance,
    fault_tolerance_data,
    simulate_failure,
    simulation_data,
)
from nasclustergui.cluster.nodes.cli.common import print_effects, require_known_nodes
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.impact import Harm
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState

HARM_MARKERS = {Harm.NONE: "+", Harm.REDUCED_REDUNDANCY: "~", Harm.DEGRADED: "~", Harm.UNKNOWN: "?"}


def simulate(session: Session, options: Namespace) -> Exit:
    """Print the impact of losing the given nodes and disks, or the fault tolerance if none are given."""
    require_known_nodes(session, options.names)
    state = run_without_progress("simulate-failure", session.read_all_with_details)
    disks = [_parse_disk(state, text) for text in options.disk]
    if options.names or disks:
        simulation = simulate_failure(state, options.names, disks)
        if options.json:
            print_json(simulation_data(simulation))
        else:
            _print_simulation(simulation)
    else:
        tolerance = fault_tolerance(state)
        if options.json:
            print_json(fault_tolerance_data(tolerance))
        else:
            print_line(join_sentences(tolerance.text or _("Unknown"), tolerance.undetermined_text))
    return Exit.OK if state.states_by_subsystem else Exit.UNREACHABLE


def _parse_disk(state: ClusterState, text: str) -> tuple[str, str]:
    """Parse a disk such as "node1:/dev/sdb1". Raises InvalidInput if it holds no known data."""
    node, _colon, device = text.partition(":")
    if device not in (contents := disk_contents(state, node)):
        title = _("No known data is stored on {disk}.").format(disk=text)
        with_data = ", ".join(f"{node}:{name}" for name in contents)
        raise InvalidInput(
            title, hint=_("Disks with data: {disks}.").format(disks=with_data) if with_data else "", field="disk"
        )
    return node, device


def _print_simulation(simulation: FailureSimulation) -> None:
    print_line(f"{simulation.title}:")
    print_effects(
        ((HARM_MARKERS.get(effect.harm, "-"), effect) for _service, effect in simulation.effects), simulation.read_at
    )
