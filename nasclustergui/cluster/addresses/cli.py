"""Handlers for `node change-address` and `node rename`."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.addresses.plans import plan_change_addresses, plan_rename_node
from nasclustergui.cluster.addresses.read import read_address_facts, read_rename_facts
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystem.addresses import AddressMove


def change_address(session: Session, options: Namespace) -> Exit:
    moves = [parse_move(text) for text in options.changes]
    facts = run_without_progress(_("Checking the nodes…"), partial(read_address_facts, session, moves))
    return run_plan_command(session, plan_change_addresses(facts), options)


def rename(session: Session, options: Namespace) -> Exit:
    facts = run_without_progress(
        _("Checking the nodes…"), partial(read_rename_facts, session, options.name, options.new_name)
    )
    return run_plan_command(session, plan_rename_node(facts), options)


def parse_move(text: str) -> AddressMove:
    node, equals, addresses = text.partition("=")
    if not equals:
        raise InvalidInput(_("“{value}” is neither NAME=NEW nor NAME=OLD,NEW.").format(value=text))
    old, _comma, new = addresses.rpartition(",")
    return AddressMove(node, old, new)
