"""Plan an import, from its creation to its end."""

import json
from collections.abc import Iterable, Iterator
from dataclasses import replace

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, PlanOutdated, ServiceDown
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import AccessEffect, Consequence, Plan, Risk, Step, bullet_list
from nasclustergui.core.postcondition import command_succeeds, verified_by_task_waiter
from nasclustergui.core.recipe import plan_time, rebuildable_from_fresh_state
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_duration, short_time
from nasclustergui.machines.files import NO_BACKUP, files_deleted_postcondition, replace_file_step
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.programs.catalog import FILE_IMPORT
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.share.config.validation import groups_by_bare_name
from nasclustergui.subsystems.share.file_import import commands
from nasclustergui.subsystems.share.file_import.model import (
    REQUIRED_CREDENTIALS,
    FileImport,
    ImportCredentials,
    ImportFacts,
    ImportNode,
    ImportPermissions,
    ImportRunKind,
    ImportSourceKind,
    ImportSpec,
    ReportedDeletions,
)
from nasclustergui.subsystems.share.file_import.texts import survey_notes, unchecked_source_note, unfinished_text
from nasclustergui.subsystems.share.file_import.validation import (
    find_destination,
    import_nodes,
    validate_credentials,
    validate_spec,
)
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState

_PACKAGES_BY_PROGRAM = {
    ImportSourceKind.SSH: {"rsync": "rsync", "ssh": "openssh-client"},
    ImportSourceKind.SMB: {"python3-samba": "python3-samba"},
    ImportSourceKind.PATH: {"rsync": "rsync"},
}


@rebuildable_from_fresh_state
def plan_create_import(
    state: ShareState,
    facts: ImportFacts,
    spec: ImportSpec,
    credentials: ImportCredentials,
    cluster: str,
    *,
    node: str = "",
    wait: bool = True,
    is_source_untried: bool = False,
) -> Plan:
    """Plan to store the import on a node and to check its source. Nothing is copied yet."""
    share = state.require_share(spec.share)
    earlier = facts.find(share.name)
    if earlier and earlier.finished_at is None:
        raise NameTaken(unfinished_text(earlier) + ".", hint=_("Finish that import first."))
    if not node and spec.source.kind is ImportSourceKind.PATH:
        hint = _("On the command line, use --node.")
        raise InvalidInput(_("Choose the node that has this path."), hint=hint, field="node")
    node = node or import_nodes(state, share)[0]
    spec = _validated(state, replace(spec, share=share.name), node)
    validate_credentials(spec.source.kind, credentials, has_stored=False)
    if node not in facts.nodes:
        raise ServiceDown(facts.unread_text, hint=facts.errors.get(node, ""))
    directory = commands.import_directory(spec.share)
    prepare = Step(
        title=_("Prepare the directory {path}").format(path=directory),
        node=node,
        command=commands.program_command("prepare", spec.share),
        driver="nodes",
    )
    exists = command_succeeds(_("{path} exists").format(path=directory), Command(("test", "-d", directory)))
    steps = (
        *_software_steps(facts.nodes[node], spec),
        prepare.with_postconditions(exists),
        *_settings_steps(node, spec, credentials),
        _run_step(node, spec.share, ImportRunKind.CHECK, wait=wait),
    )
    consequences = [_read_only_note(), *survey_notes(spec, survey=None)]
    if is_source_untried:
        consequences.append(unchecked_source_note(node))
    if REQUIRED_CREDENTIALS[spec.source.kind]:
        title = _("The source's credentials stay on {node} until you finish the import").format(node=node)
        consequences.append(Consequence(Severity.INFO, title))
    if share.share_volume.has_holder:
        title = _("The import runs only while {node} holds the volume").format(node=node)
        consequences.append(Consequence(Severity.INFO, title, _("After a failover, move the volume back.")))
    if facts.errors:
        consequences.append(Consequence(Severity.WARN, facts.unread_text.removesuffix(".")))
    if earlier:
        consequences.append(Consequence(Severity.WARN, _("The reports of the share's previous import are replaced")))
    plan = _run_plan(_("Set up an import into {name}"), spec.share, cluster, steps, consequences)
    effect = _("The source is listed and measured. No file is copied yet.")
    return replace(plan, undo_text=_("Finish the import."), effect=effect)


@rebuildable_from_fresh_state
def plan_edit_import(
    state: ShareState,
    facts: ImportFacts,
    spec: ImportSpec,
    credentials: ImportCredentials,
    cluster: str,
    *,
    wait: bool = True,
    is_source_untried: bool = False,
) -> Plan:
    """Plan to store new settings and to check them. Credentials that are not given stay as they are."""
    item = _require_idle(facts, spec.share)
    spec = _validated_change(state, item, spec)
    validate_credentials(spec.source.kind, credentials, has_stored=spec.source.kind is item.settings.source.kind)
    if spec == item.settings and not credentials:
        raise AlreadyInEffect(_("The import already has these settings."))
    steps = (
        *_software_steps(facts.nodes[item.node], spec),
        *_settings_steps(item.node, spec, credentials),
        _run_step(item.node, spec.share, ImportRunKind.CHECK, wait=wait),
    )
    consequences = [_read_only_note(), *([unchecked_source_note(item.node)] if is_source_untried else [])]
    return _run_plan(_("Change the import into {name}"), spec.share, cluster, steps, consequences)


@rebuildable_from_fresh_state
def plan_run_import(
    state: ShareState,
    facts: ImportFacts,
    share: str,
    kind: ImportRunKind,
    cluster: str,
    *,
    deletions: ReportedDeletions | None = None,
    only_reported: bool = True,
    for_switch: bool = False,
    wait: bool = True,
) -> Plan:
    """Plan a check, a pass or a verification.

    Args:
        deletions: What the last run has reported, if the pass is to delete.
        only_reported: False if it may also delete what has vanished from the source since.
        for_switch: Whether it is the final pass, or the check that prepares it.
    """
    item = _require_idle(facts, share)
    options = ["--for-switch"] if for_switch else []
    if deletions:
        if only_reported and item.last_run and item.last_run.started_at != deletions.listed_at:
            raise PlanOutdated(_("Another run has listed the source meanwhile."), hint=_("Plan the pass again."))
        options += ["--delete", "--only-reported"] if only_reported else ["--delete"]
    spec = _validated_change(state, item, item.settings)
    steps = list(_software_steps(facts.nodes[item.node], spec))
    if spec != item.settings:  # The share has been edited.
        steps += _settings_steps(item.node, spec, credentials={})
    run = _run_step(item.node, spec.share, kind, *options, wait=wait)
    may_delete = deletions and (deletions.count or not only_reported)
    steps.append(replace(run, risk=Risk.DESTRUCTIVE) if may_delete else run)
    if kind is ImportRunKind.CHECK:
        return _run_plan(_("Check the import into {name}"), spec.share, cluster, steps, [_read_only_note()])
    if kind is ImportRunKind.VERIFY:
        text = _("The next pass copies missing files again, also those that users have deleted or moved.")
        consequences = [_read_only_note(), Consequence(Severity.INFO, _("Every file is read on both sides"), text)]
        return _run_plan(_("Verify the import into {name}"), spec.share, cluster, steps, consequences)
    if not item.is_checked:
        raise InvalidInput(_("The last check of the source has not succeeded."), hint=_("Check the source first."))
    consequences = [*survey_notes(spec, item.survey), *_pass_consequences(spec)]
    if deletions:
        consequences[:0] = _deletion_consequences(deletions, only_reported=only_reported)
    plan = _run_plan(_("Import files into {name}"), spec.share, cluster, steps, consequences)
    return replace(plan, undo_text=_("Imported files stay until you delete them."))


@rebuildable_from_fresh_state
def plan_cancel_import(facts: ImportFacts, share: str, cluster: str) -> Plan:
    item = facts.require(share)
    if not item.is_running:
        raise AlreadyInEffect(_("The import is not running."))
    title = _("Cancel the running import into {name}").format(name=item.settings.share)
    stop = unit_step(item.node, title, UnitVerb.STOP, commands.import_unit(share))
    mark = Step(
        title=_("Record the cancellation, so that it raises no alert"),
        node=item.node,
        command=commands.program_command("mark-cancelled", share),
        driver="nodes",
        unverified_reason=_("A run that has ended meanwhile keeps its result."),
    )
    return Plan(
        title=title,
        cluster=cluster,
        steps=(stop, *_program_steps(facts.nodes[item.node]), mark),
        undo_text=_("Start it again. What has been copied is kept."),
        locked_resources=(commands.import_resource(share, "cancel"),),
        icon="circle-stop",
        takes_cluster_lock=False,
    )


@rebuildable_from_fresh_state
def plan_finish_import(facts: ImportFacts, share: str, cluster: str) -> Plan:
    if facts.require(share).finished_at is not None and not facts.errors:
        raise AlreadyInEffect(_("The import is finished."))
    item = _require_idle(facts, share)
    step = Step(
        title=_("Delete the source's credentials and the list of imported files"),
        node=item.node,
        command=commands.program_command("finish", share),
        driver="nodes",
        risk=Risk.CAUTION,
        undo_text=_("Cannot be undone"),
        postconditions=(files_deleted_postcondition(f"{commands.import_directory(share)}/credentials"),),
    )
    text = _("The files and the reports are kept. A new import would not update these files.")
    consequences = [Consequence(Severity.INFO, _("No further pass is possible"), text)]
    if item.run_of(ImportRunKind.COPY) and not item.is_verified:
        text = _("The last run was not a verification without differences. Keep the source.")
        consequences.append(Consequence(Severity.CRITICAL, _("The import is not verified"), text))
        step = replace(step, risk=Risk.DESTRUCTIVE)
    return Plan(
        title=_("Finish the import into {name}").format(name=item.settings.share),
        cluster=cluster,
        steps=(step,),
        consequences=tuple(consequences),
        confirmation_name=item.settings.share,
        locked_resources=(commands.import_resource(share, "run"),),
        icon="check",
    )


def _require_idle(facts: ImportFacts, share: str) -> FileImport:
    item = facts.require(share)
    if item.finished_at is not None:
        raise InvalidInput(_("The import is finished."), hint=facts.unread_text)
    if item.is_running:
        raise InvalidInput(_("The import is running."), hint=_("Wait for it, or cancel the run."))
    return item


def _validated(state: ShareState, spec: ImportSpec, node: str) -> ImportSpec:
    folder = "/".join(part for part in spec.folder.split("/") if part not in ("", "."))
    spec = replace(spec, folder=folder, destination=find_destination(state, spec.share, node))
    validate_spec(spec)
    groups = groups_by_bare_name(share_node) if (share_node := state.node(node)) else {}
    return replace(spec, account_map={old: groups.get(new.lower(), new) for old, new in spec.account_map.items()})


def _validated_change(state: ShareState, item: FileImport, spec: ImportSpec) -> ImportSpec:
    """The list of imported files is valid for one pair of folders only."""

    def fixed_parts(each: ImportSpec) -> tuple[str, ...]:
        target = each.destination
        return each.source.kind, each.source.path, target.volume, target.directory, each.folder, each.permissions

    spec = _validated(state, spec, item.node)
    if item.run_of(ImportRunKind.COPY) and fixed_parts(spec) != fixed_parts(item.settings):
        text = _("After the first pass, the folders on both sides and the choice of permissions must stay the same.")
        raise InvalidInput(text, hint=_("Finish this import, and set up another."))
    return spec


def _software_steps(node: ImportNode, spec: ImportSpec) -> Iterator[Step]:
    needed = _PACKAGES_BY_PROGRAM[spec.source.kind]
    if packages := [package for program, package in needed.items() if program in node.missing_programs]:
        yield install_step(node.name, packages)
    yield from _program_steps(node)


def _program_steps(node: ImportNode) -> Iterator[Step]:
    if not node.is_program_current:
        yield program_step(FILE_IMPORT, node.name, _("Install the import program"))


def _settings_steps(node: str, spec: ImportSpec, credentials: ImportCredentials) -> Iterator[Step]:
    """The settings come first, so that no credentials are left without an import to finish."""
    directory = commands.import_directory(spec.share)
    path = f"{directory}/settings.json"
    text = json.dumps(to_json_data(spec), indent=2) + "\n"
    yield replace_file_step(node, _("Write {file}").format(file=path), path, text, mode="600", backup_suffix=NO_BACKUP)
    for name in REQUIRED_CREDENTIALS[spec.source.kind]:
        if secret := credentials.get(name):
            path = f"{directory}/credentials/{name}"
            title = _("Write {file}").format(file=path)
            yield replace_file_step(node, title, path, "", secret=secret, backup_suffix=NO_BACKUP, show_content=False)


def _run_step(node: str, share: str, kind: ImportRunKind, *options: str, wait: bool) -> Step:
    title, result = {
        ImportRunKind.CHECK: (_("Check the source"), _("The source is listed")),
        ImportRunKind.COPY: (_("Copy new and changed files"), _("The pass ends without conflicts or errors")),
        ImportRunKind.VERIFY: (_("Compare names, sizes and checksums"), _("The imported files match the source")),
    }[kind]
    risk = Risk.CAUTION if kind is ImportRunKind.COPY else Risk.SAFE
    command = commands.start_command(share, kind, *options)
    step = Step(title, node, command, DRIVER, risk=risk)
    if not wait:
        return replace(step, unverified_reason=_("The run is only started. “share import show” has its result."))
    return replace(
        step,
        background_task="import",
        driver_args={"share": share, "kind": kind.value},
        postconditions=(verified_by_task_waiter(result),),
    )


def _run_plan(title: str, share: str, cluster: str, steps: Iterable[Step], notes: Iterable[Consequence]) -> Plan:
    """A run can take days, so it holds no cluster lock and is not blamed for what else happens meanwhile."""
    return Plan(
        title=title.format(name=share),
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(notes),
        confirmation_name=share,
        locked_resources=(commands.import_resource(share, "run"),),
        cancel_effect_text=_("A run that has started continues on the node. To stop it, cancel the import's run."),
        icon="download",
        takes_cluster_lock=False,
        checks_side_effects=False,
    )


def _read_only_note() -> Consequence:
    return Consequence(Severity.INFO, _("The source and the share are only read"))


def _pass_consequences(spec: ImportSpec) -> Iterator[Consequence]:
    if spec.permissions is ImportPermissions.SOURCE:
        title = _("The files get the source's owners and permissions")
        text = _("So does the destination folder if it is empty. The user lists of the old share are not copied.")
    else:
        title = _("The files get the permissions of the folder that receives them")
        text = _("What is more restricted than the source's top folder keeps its own permissions, mapped by name.")
        if spec.allows_wider_access:
            text = _("Files and folders that are private at the source become as open as that one.")
    yield Consequence(Severity.WARN, title, text, access_effect=AccessEffect.WIDENS)
    text = _("The report lists them as conflicts. The source is only read.")
    yield Consequence(Severity.INFO, _("Files that users have changed on the cluster are kept"), text)
    yield Consequence(Severity.INFO, _("The pass continues when the application is closed"))


def _deletion_consequences(deletions: ReportedDeletions, *, only_reported: bool) -> Iterator[Consequence]:
    age = format_duration(round(max(0, plan_time() - deletions.listed_at)))
    listing = _("The last listing began at {time}, {age} ago.").format(time=short_time(deletions.listed_at), age=age)
    if deletions.count:
        title = ngettext(
            "{n} file or folder that the source no longer has is deleted, bypassing the recycle bin",
            "{n} files and folders that the source no longer has are deleted, bypassing the recycle bin",
            deletions.count,
        )
        paths = list(map(printable, deletions.paths))
        if more := deletions.count - len(paths):
            paths.append(_("and {n} more in the import's report").format(n=format_count(more)))
        yield Consequence(Severity.WARN, title.format(n=format_count(deletions.count)), bullet_list(paths))
    if not only_reported:
        title = _("Whatever has vanished from the source since the last listing is deleted without being shown")
        yield Consequence(Severity.WARN, title, f"{listing} {_('With --only-reported, it is kept.')}")
        return
    title = _("Nothing else is deleted") if deletions.count else _("Nothing is deleted")
    text = _("What has vanished from the source since then is kept and reported.")
    yield Consequence(Severity.INFO, title, f"{listing} {text}")
