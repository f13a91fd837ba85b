"""Plan to move a share from smb.conf into Samba's clustered registry."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, FileChange, Plan, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.files import replace_file_step
from nasclustergui.subsystems.share.adoption.commands import smb_conf_command
from nasclustergui.subsystems.share.adoption.model import SambaFiles
from nasclustergui.subsystems.share.adoption.smb_conf import without_share
from nasclustergui.subsystems.share.guards import require_all_members
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.samba.steps import registry_step
from nasclustergui.subsystems.share.smb.plans import require_registry_node

_REGISTRY_KEY = r"HKLM\Software\Samba\smbconf"
_RESOLVED_PARAMETERS = ("copy", "include")  # testparm has already applied them.


@rebuildable_from_fresh_state
def plan_adopt_share(state: ShareState, name: str, files: tuple[SambaFiles, ...], cluster: str) -> Plan:
    """An interrupted adoption, which leaves the share in both places, is completed."""
    node = require_registry_node(state)
    share = state.require_share(name)
    file_steps = [step for node_files in files for step in _file_steps(node_files, share)]
    if share.in_registry and not file_steps:
        raise AlreadyInEffect(_("{name} is already in Samba's registry.").format(name=share.name))
    _require_same_everywhere(state, share)
    steps = [] if share.in_registry else [_store_step(node.name, share)]
    text = _("Samba's settings are compared before and after. If they differ, the change is undone.")
    consequences = [Consequence(Severity.INFO, _("The share keeps its parameters, files and clients"), text)]
    if added := [member.name for member in state.clustered_nodes if member.name not in share.nodes]:
        title = _("These nodes will serve the share too: {nodes}").format(nodes=summarize_names(added))
        consequences.insert(0, Consequence(Severity.WARN, title))
    return Plan(
        title=_("Adopt share {name}").format(name=share.name),
        cluster=cluster,
        steps=(*steps, *file_steps),
        consequences=tuple(consequences),
        undo_text=_("Delete the share, and remove “#adopted#” from its lines in smb.conf."),
        confirmation_name=share.name,
        locked_resources=("share/smb",),
        icon="download",
        rollback_on_failure=True,
    )


def _require_same_everywhere(state: ShareState, share: SmbShare) -> None:
    members = require_all_members(state)
    defining = [member for member in members if member.name in share.nodes]
    if not share.volume or not defining:
        text = _("{name} is not on a volume of the CTDB nodes, so they would not all serve the same files.")
        raise InvalidInput(text.format(name=share.name), hint=_("Move its files to a volume first."))
    if share.differing_nodes:
        text = _("{name} is defined differently on {nodes}.")
        names = summarize_names(share.differing_nodes)
        raise InvalidInput(text.format(name=share.name, nodes=names), hint=_("Make the definitions the same first."))
    needs_mounts = not share.uses_libgfapi and not share.share_volume.has_holder
    for member in members:
        if needs_mounts and member.mount_of(share.path) != defining[0].mount_of(share.path):
            text = _("{path} is not on the same mounted volume on {node}.")
            raise InvalidInput(text.format(path=share.path, node=member.name))
        if missing := member.missing_modules(share.vfs_modules):
            error = InvalidInput(_("Samba's VFS module {name} is not installed.").format(name=missing[0]))
            raise error.with_missing_packages("samba-vfs-glusterfs", nodes=[member.name])
        differing = _differing_names(member.global_parameters, defining[0].global_parameters)
        if differing and member not in defining:
            text = _("{node} would serve the share with other global parameters: {names}.")
            hint = _("Make the definitions the same first.")
            raise InvalidInput(text.format(node=member.name, names=", ".join(differing)), hint=hint)


def _differing_names(first: Mapping[str, str], second: Mapping[str, str]) -> list[str]:
    return sorted({name for name, _value in first.items() ^ second.items()} - {"include", "interfaces"})


def _store_step(node: str, share: SmbShare) -> Step:
    parameters = {name: value for name, value in share.parameters.items() if name not in _RESOLVED_PARAMETERS}
    if any(value.endswith("\\") or "  " in value for value in parameters.values()):
        text = _("A parameter of this share has repeated spaces or a final backslash, which would not be kept.")
        raise InvalidInput(text)
    # `net conf delshare` would also delete the share's permissions.
    undo = Command(("net", "registry", "deletekey", f"{_REGISTRY_KEY}\\{share.name}"), timeout=90.0)
    return replace(registry_step(node, share.name, old=None, new=parameters), undo_command=undo, undo_postconditions=())


def _file_steps(files: SambaFiles, share: SmbShare) -> Iterator[Step]:
    changed = without_share(files, share.name)
    if not changed and not share.in_registry and files.node in share.nodes:
        text = _("The section of {name} was not found in Samba's files on {node}.")
        raise InvalidInput(text.format(name=share.name, node=files.node))
    description = _("Samba's settings are the same as before")
    is_unchanged = command_succeeds(description, smb_conf_command("digest"), expected_output=files.digest)
    # Without its header, the parameters in a later file would belong to the section before it.
    for path, text in reversed(changed.items()):
        old, new = (version.encode("utf-8", "surrogateescape") for version in (files.texts[path], text))
        title = _("Comment out {name} in {file}").format(name=share.name, file=path)
        step = replace_file_step(files.node, title, path, new, old=old, show_content=False)
        yield replace(step, file_change=FileChange(path, old, new)).with_postconditions(is_unchanged)
