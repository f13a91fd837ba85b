"""The commands `gluster volume failed-disk`, `replace-brick` and `reset-brick`, using the same plans as the wizard."""

import shlex
from argparse import Namespace
from collections.abc import Iterator
from functools import partial
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH, format_count
from nasclustergui.session.drains import reject_drained_nodes
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import raise_if_brick_change_already_applied, run_query
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickDiagnosis, BrickFault
from nasclustergui.subsystems.gluster.disk_replacement.plans import ResetPhase, plan_reset
from nasclustergui.subsystems.gluster.disk_replacement.read import (
    VolumeDiagnosis,
    diagnose_volume,
    inspect_destination,
)
from nasclustergui.subsystems.gluster.disk_replacement.remedy import (
    BrickDestination,
    BrickRemedy,
    plan_remedy,
    recommend_remedy,
    remedy_label,
)
from nasclustergui.subsystems.gluster.disk_replacement.text import disk_status_label, disk_to_pull_text
from nasclustergui.subsystems.gluster.disk_replacement.validation import AcceptedRisks


def failed_disk(session: Session, options: Namespace) -> Exit:
    """Show the diagnosis.

    With --brick, run the recommended plan; with --to as well, move the brick to that location.
    With --unmount instead, release its failed disk.
    """
    findings, destination = _diagnose(session, options.name, options.brick, options.to)
    if not options.brick:
        if options.to or options.unmount:
            raise InvalidInput(_("Specify which brick to replace."), field="brick", hint="--brick NODE:/PATH")
        return _print_diagnosis(findings, options)
    diagnosis = _require_brick(findings, options.brick)
    if options.unmount:
        return _run_remedy(session, options, findings, diagnosis, remedy=BrickRemedy.UNMOUNT, destination=None)
    remedy = BrickRemedy.REPLACE_BRICK if destination else recommend_remedy(findings, diagnosis)
    if remedy is BrickRemedy.REPLACE_BRICK and destination is None:
        hint = _("{advice} To use a disk at another location, add --to.").format(advice=diagnosis.advice)
        raise InvalidInput(diagnosis.description, hint=" ".join((hint, *_swap_advice(diagnosis))))
    return _run_remedy(
        session, options, findings, diagnosis, remedy=remedy, destination=destination, replaces_disk=True
    )


def replace_brick(session: Session, options: Namespace) -> Exit:
    """Run `replace-brick NAME OLD NEW [commit force]`."""
    if options.rest not in ([], ["commit", "force"]):
        raise _unexpected_arguments(options, "gluster volume replace-brick NAME OLD NEW commit force")
    findings, destination = _diagnose(session, options.name, options.old, options.new)
    old, new = (findings.volume.resolve_brick_name(name) for name in (options.old, options.new))
    raise_if_brick_change_already_applied(options, findings.volume, to_add=[new], to_remove=[old])
    return _run_remedy(
        session,
        options,
        findings,
        diagnosis=_require_brick(findings, options.old),
        remedy=BrickRemedy.REPLACE_BRICK,
        destination=destination,
    )


def reset_brick(session: Session, options: Namespace) -> Exit:
    """Run `reset-brick NAME BRICK start` or `reset-brick NAME BRICK BRICK commit`."""
    if options.rest == ["start"]:
        phase = ResetPhase.START
    elif options.rest == [options.brick, "commit"]:
        phase = ResetPhase.COMMIT
    else:
        hint = _("Run reset-brick NAME BRICK start, then reset-brick NAME BRICK BRICK commit with the same brick.")
        raise _unexpected_arguments(options, hint)
    findings, _destination = _diagnose(session, options.name, options.brick, new_brick="")
    diagnosis = _require_brick(findings, options.brick)
    accepted = _accepted_risks(options)
    only_copy = findings.only_good_copy_by_brick.get(diagnosis.brick)
    plan = plan_reset(
        diagnosis,
        findings.pool_state,
        session.profile.name,
        only_good_copy=only_copy,
        accepted_risks=accepted,
        phase=phase,
    )
    return run_plan_command(session, plan, options)


def _run_remedy(
    session: Session,
    options: Namespace,
    findings: VolumeDiagnosis,
    diagnosis: BrickDiagnosis,
    remedy: BrickRemedy,
    destination: BrickDestination | None,
    *,
    replaces_disk: bool = False,
) -> Exit:
    plan = plan_remedy(
        findings,
        diagnosis,
        remedy,
        session.profile.name,
        destination=destination,
        accepted_risks=_accepted_risks(options),
        replaces_disk=replaces_disk,
    )
    return run_plan_command(session, plan, options)


def _unexpected_arguments(options: Namespace, hint: str) -> InvalidInput:
    return InvalidInput(_("Unexpected arguments: “{arguments}”.").format(arguments=" ".join(options.rest)), hint=hint)


def _diagnose(
    session: Session, volume: str, brick: str, new_brick: str
) -> tuple[VolumeDiagnosis, BrickDestination | None]:
    findings = run_query(session, partial(diagnose_volume, brick_to_replace=brick), volume)
    inspect = partial(inspect_destination, volume=volume)
    destination = run_query(session, inspect, findings.pool_state, new_brick) if new_brick else None
    if destination is not None:
        new_brick_spec, _storage = destination
        reject_drained_nodes(session, [new_brick_spec.node])
    return findings, destination


def _require_brick(findings: VolumeDiagnosis, brick: str) -> BrickDiagnosis:
    diagnosis = findings.for_brick(brick)
    if diagnosis is None:
        text = _("{brick} is not a brick of volume {volume}.").format(brick=brick, volume=findings.volume.name)
        names = ", ".join(brick.name for brick in findings.volume.bricks)
        raise InvalidInput(text, field="brick", hint=_("Available: {names}.").format(names=names))
    return diagnosis


def _accepted_risks(options: Namespace) -> AcceptedRisks:
    return AcceptedRisks(
        rename_existing=options.set_aside, risky_placement=options.accept_risk, data_loss=options.lose_only_copy
    )


def _swap_advice(diagnosis: BrickDiagnosis) -> Iterator[str]:
    if disk_to_pull := disk_to_pull_text(diagnosis):
        yield disk_to_pull
    if diagnosis.failed_mount:
        yield _("To unmount it: --brick {brick} --unmount").format(brick=diagnosis.brick)
    storage = diagnosis.storage
    if diagnosis.fault is BrickFault.NOT_MOUNTED and storage.fstab_mount_point:
        arguments = shlex.join((storage.node, "DISK", "--replace", "--mount-point", storage.fstab_mount_point))
        yield _("To format and mount a blank disk: {command}").format(
            command=f"nasclustergui node disk prepare {arguments}"
        )


def _print_diagnosis(findings: VolumeDiagnosis, options: Namespace) -> Exit:
    if options.json:
        print_json([_diagnosis_json(findings, diagnosis) for diagnosis in findings.bricks])
        return Exit.OK
    online = {True: _("online"), False: _("offline"), None: _("unknown")}
    head = (_("Brick"), _("Process"), _("Disk"), _("Pending heal"))
    rows = (
        (
            diagnosis.brick,
            online[diagnosis.online],
            disk_status_label(diagnosis.fault),
            format_count(diagnosis.pending_heal_count),
        )
        for diagnosis in findings.bricks
    )
    print_table([head, *rows])
    for diagnosis in findings.failed_bricks:
        print_line(f"{diagnosis.brick}: {diagnosis.description}")
        for line in diagnosis.storage.kernel_messages:
            print_line(f"  | {line}")
        if (only_copy := findings.only_good_copy_by_brick.get(diagnosis.brick)) is not None:
            print_line(f"  {only_copy.reason}")
        if diagnosis.advice:
            print_line(f"  {diagnosis.advice}")
        for line in _swap_advice(diagnosis):
            print_line(f"  {line}")
        print_line(
            "  "
            + _("Recommended: {remedy} (--brick {brick})").format(
                remedy=remedy_label(recommend_remedy(findings, diagnosis)), brick=diagnosis.brick
            )
        )
    if not findings.failed_bricks:
        print_line(_("No brick of {volume} has failed.").format(volume=findings.volume.name))
    return Exit.OK


def _diagnosis_json(findings: VolumeDiagnosis, diagnosis: BrickDiagnosis) -> dict[str, Any]:
    storage = diagnosis.storage
    only_copy = findings.only_good_copy_by_brick.get(diagnosis.brick)
    return {
        "brick": diagnosis.brick,
        "set": diagnosis.set_number,
        "online": diagnosis.online,
        **pick_by_json_names(
            diagnosis, "trouble sentence advice"
        ),  # the JSON keys of `fault`, `description` and `advice`
        "advised": recommend_remedy(findings, diagnosis),
        "only_copy": only_copy.reason if only_copy else "",
        "to_heal": diagnosis.pending_heal_count,
        "mount": storage.mount.mount_point if storage.mount else DASH,
        "device": storage.mount.device if storage.mount else DASH,
        "disks": diagnosis.physical_disks,
        **pick_by_json_names(storage, "directory volume_id size free"),
    }
