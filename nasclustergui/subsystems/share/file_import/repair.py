"""Plan the repair of the permissions that imports of earlier releases have left."""

import json
from dataclasses import replace

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, bullet_list
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.text import printable
from nasclustergui.machines.files import NO_BACKUP, replace_file_step
from nasclustergui.machines.programs.catalog import FILE_IMPORT
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.subsystems.share.access.bins import share_bin_steps
from nasclustergui.subsystems.share.file_import import commands
from nasclustergui.subsystems.share.file_import.health import unrepaired_imports
from nasclustergui.subsystems.share.file_import.validation import describe_destination, import_nodes
from nasclustergui.subsystems.share.model.imports import ImportStatus, UnrepairedImport
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


@rebuildable_from_fresh_state
def plan_repair_import(state: ShareState, name: str, cluster: str) -> Plan:
    """It also repairs Windows ACLs where no node has the import's records any more. Raises NasError."""
    share = state.require_share(name)
    if state.import_status(share.name) in (ImportStatus.RUNNING, ImportStatus.STUCK):
        raise InvalidInput(_("The import is running."), hint=_("Wait for it, or cancel the run."))
    records = unrepaired_imports(state, share)
    if not records and "acl_xattr" not in share.vfs_modules:
        raise AlreadyInEffect(_("The share's imported files need no repair."))
    steps = []
    if not records:
        steps += _repair_steps(state, share, import_nodes(state, share)[0], UnrepairedImport(share.name))
    for node, record in records.items():
        steps += _repair_steps(state, share, _working_node(state, share, node), record)
    consequences = []
    if "acl_xattr" in share.vfs_modules:
        title = _("Windows's generic rights are translated in all files and folders of share {name}")
        text = _("People get the access that these entries gave on Windows. With many files, this takes a while.")
        consequences.append(Consequence(Severity.INFO, title.format(name=share.name), text))
    if folders := [printable(path) for record in records.values() for path in record.private_folders]:
        steps += share_bin_steps(state, share)
        title = _("Folders of share {name} that were private at the import's source are closed")
        text = _("Give their people access again with “Permissions…”. Those that you have restricted stay as they are.")
        consequences.append(
            Consequence(Severity.WARN, title.format(name=share.name), f"{text}\n{bullet_list(folders)}")
        )
    steps += (_mark_step(node, share.name) for node in records)
    return Plan(
        title=_("Repair the imported permissions of share {name}").format(name=share.name),
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=_("This cannot be undone."),
        locked_resources=(commands.import_resource(share.name, "run"),),
        cancel_effect_text=_("If you cancel, completed steps are kept. Start it again to continue."),
        icon="shield-check",
    )


def _working_node(state: ShareState, share: SmbShare, node: str) -> str:
    """An unfinished import must learn of the changes, so only its own node can make them."""
    nodes = import_nodes(state, share)
    return node if node in nodes or state.import_status(share.name) else nodes[0]


def _repair_steps(state: ShareState, share: SmbShare, node: str, record: UnrepairedImport) -> list[Step]:
    request = {**to_json_data(record), "destination": to_json_data(describe_destination(state, share.name, node))}
    command = replace(commands.program_command("repair", share.name), stdin=json.dumps(request).encode(), timeout=None)
    step = Step(
        title=_("Repair the imported permissions of share {name}").format(name=share.name),
        node=node,
        command=command,
        driver="nodes",
        risk=Risk.CAUTION,
        unverified_reason=_("The program fails unless it has examined every file and flushed its changes."),
    )
    return [program_step(FILE_IMPORT, node, _("Install the import program")), step]


def _mark_step(node: str, share: str) -> Step:
    path = f"{commands.import_directory(share)}/repaired.json"
    return replace_file_step(node, _("Write {file}").format(file=path), path, "true\n", backup_suffix=NO_BACKUP)
