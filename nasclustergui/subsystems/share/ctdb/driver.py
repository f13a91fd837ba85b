"""Verify who holds an address, and that a node is enabled."""

from __future__ import annotations

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.share.ctdb.plans import RESUME_COMMANDS
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.parse.status import parse_status
from nasclustergui.subsystems.share.read import query_node


def _verify_address(manager: ShareManager, condition: Postcondition, job: Job) -> str:
    status = query_node(manager.nodes[condition.args["node"]], "status", parse_status, job)
    addresses = status.ctdb.addresses if status.ctdb else ()
    held = [entry.address for entry in addresses if entry.node == status.private_address and entry.interface]
    return "" if condition.args["address"] in held else status.ctdb_error or _("CTDB does not report this change.")


def _verify_enabled(manager: ShareManager, condition: Postcondition, job: Job) -> str:
    status = query_node(manager.nodes[condition.args["node"]], "status", parse_status, job)
    member = status.ctdb.member(status.private_address) if status.ctdb else None
    is_enabled = member is not None and RESUME_COMMANDS.keys().isdisjoint(member.flags)
    return "" if is_enabled else status.ctdb_error or _("CTDB does not report this change.")


VERIFIERS = {"ctdb-holds-address": _verify_address, "ctdb-node-enabled": _verify_enabled}
