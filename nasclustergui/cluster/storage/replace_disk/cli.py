"""The command `storage replace-disk`."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.nodes.cli.common import require_known_nodes
from nasclustergui.cluster.storage.replace_disk.facts import DiskReplacementFacts
from nasclustergui.cluster.storage.replace_disk.plans import plan_replace_data_disk
from nasclustergui.cluster.storage.replace_disk.read import read_replacement_facts
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.machines.block_devices.text import describe_device
from nasclustergui.session.session import Session


def replace_disk(session: Session, options: Namespace) -> Exit:
    require_known_nodes(session, [options.node], field="node")
    facts = run_without_progress("disks", partial(read_replacement_facts, session, options.node, options.disk))
    new = options.new or ("" if options.take_out else _only_candidate(facts))
    return run_plan_command(session, plan_replace_data_disk(facts, new, session.profile.name), options)


def _only_candidate(facts: DiskReplacementFacts) -> str:
    """Return "" if the replacement has its new disk already, or if the plan can say what is missing."""
    if facts.has_new_disk:
        return ""
    if len(facts.candidates) == 1:
        return facts.candidates[0].serial or facts.candidates[0].path
    node = facts.disk.node
    if facts.candidates:
        hint = _("Choose one with --new: {disks}.").format(disks="; ".join(map(describe_device, facts.candidates)))
        raise InvalidInput(_("{node} has several blank disks.").format(node=node), hint=hint, field="new")
    if facts.is_in_service:
        hint = _("Put one into a free slot, or add --take-out to swap it for the old one.")
        raise InvalidInput(_("{node} has no blank disk yet.").format(node=node), hint=hint, field="new")
    return ""
