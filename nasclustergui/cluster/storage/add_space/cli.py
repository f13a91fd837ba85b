"""The command `storage add-space`."""

from argparse import Namespace
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from functools import partial

from nasclustergui.cluster.storage.add_space.model import GrowingVolume, SpaceEstimate, SpaceFacts
from nasclustergui.cluster.storage.add_space.purchases import purchase_lines, suggest_purchases
from nasclustergui.cluster.storage.add_space.read import read_space_facts
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.holders.validation import parse_volume_size


def add_space(session: Session, options: Namespace) -> Exit:
    size = parse_volume_size(options.size) if options.size else 0
    wanted = parse_volume_size(options.what_to_buy) if options.what_to_buy else 0
    facts = run_query(session, _("Checking the nodes…"), partial(read_space_facts, session))
    volume = facts.require_volume(options.volume)
    for error in facts.errors:
        print_stderr(error)
    if options.what_to_buy:
        _print_purchases(volume, wanted, options)
        return Exit.OK
    disks = list(named_disks(facts, volume, options.disks))
    if options.all_blank:
        disks += (disk for disk in volume.candidates() if disk.usable and disk.is_blank)
    disks = list(dict.fromkeys(disks))
    if options.estimate:
        _print_estimate(volume.estimate(disks, size), options)
        return Exit.OK
    return run_plan_command(session, volume.plan(disks, size), options)


def named_disks(facts: SpaceFacts, volume: GrowingVolume, arguments: Sequence[str]) -> Iterator[Disk]:
    """Yield the disks of "NODE:DISK" arguments, except those that the volume already has. Raises InvalidInput."""
    for argument in arguments:
        node, _colon, name = argument.partition(":")
        if not name:
            raise InvalidInput(_("“{name}” does not have the form {form}.").format(name=argument, form="NODE:DISK"))
        if node not in facts.surveys:
            text = _("The disks of {nodes} have not been read.").format(nodes=node)
            raise InvalidInput(text, hint=_("Check the node's name, and that it responds."))
        on_node = [disk for disk in volume.candidates() if disk.node == node]
        disk = next((disk for disk in on_node if disk.mount == name), None)
        if disk is None:
            if volume.has_disk(node, name):
                continue
            device = facts.surveys[node].require_device(name)
            mount = device.preparation.mount_point if device.preparation else None
            disk = next((disk for disk in on_node if disk.device == device.path or disk.mount == mount), None)
        if disk is None or not disk.usable:
            reason = disk.unusable_reason if disk else _("it is in use")
            text = _("{disk} on {node} cannot be added: {reason}.")
            raise InvalidInput(text.format(disk=name, node=node, reason=reason))
        yield disk


def _print_estimate(estimate: SpaceEstimate, options: Namespace) -> None:
    if options.json:
        print_json(asdict(estimate))
        return
    for line in (join_sentences(estimate.headline, estimate.sizes_text), *estimate.notes, estimate.tolerance):
        print_line(line)


def _print_purchases(volume: GrowingVolume, wanted: int, options: Namespace) -> None:
    purchases = suggest_purchases(volume, wanted)
    unused = volume.estimate([])
    if options.json:
        print_json({"unused": unused.gain, "purchases": list(map(asdict, purchases))})
        return
    if unused.gain:
        print_line(_("Without new disks: {space}.").format(space=unused.headline))
    for line in purchase_lines(purchases):
        print_line(line)
