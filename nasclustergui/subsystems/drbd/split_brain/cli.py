"""The commands that show and resolve a split-brain."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.drbd.cli.show import read_state
from nasclustergui.subsystems.drbd.split_brain.model import split_brain_sides
from nasclustergui.subsystems.drbd.split_brain.plans import plan_resolve_split_brain, require_comparable_replicas


def show_sides(session: Session, options: Namespace) -> Exit:
    resource = read_state(session).resource(options.resource)
    sides = list(split_brain_sides(resource).values())
    if not sides:
        require_comparable_replicas(resource)
    header = (_("Node"), *(sides[0].details_by_label() if sides else ()))
    rows = [(side.node, *side.details_by_label().values()) for side in sides]
    empty_text = _("{resource} is not in split-brain.").format(resource=resource.name)
    return print_result(options, to_json_data(sides), [header, *rows], empty_text)


def resolve(session: Session, options: Namespace) -> Exit:
    plan = plan_resolve_split_brain(read_state(session), options.resource, options.keep, session.profile.name)
    return run_plan_command(session, plan, options)
