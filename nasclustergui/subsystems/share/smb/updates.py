"""Find, report and correct the settings that a share needs today, but lacks."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.share.availability import is_share_disabled
from nasclustergui.subsystems.share.guards import require_admin_node, require_all_members
from nasclustergui.subsystems.share.model import ShareState, SmbShare, find_parameter
from nasclustergui.subsystems.share.smb.bin_parameters import (
    BIN_FILTERS,
    KEEP_TREE,
    ROOT_PREEXEC,
    bin_parameters,
    has_flat_bins,
    has_own_bins,
    prepares_bins,
    with_global_command,
)
from nasclustergui.subsystems.share.smb.consequences import bin_layout_consequences, temporary_files_consequence
from nasclustergui.subsystems.share.smb.parameters import share_spec, size_limit
from nasclustergui.subsystems.share.smb.posix_locking import POSIX_LOCKING, posix_locking_change
from nasclustergui.subsystems.share.smb.recycle_bins import program_steps
from nasclustergui.subsystems.share.smb.steps import share_parameter_step
from nasclustergui.subsystems.share.smb.stock_homes import nodes_with_stock_homes, stock_homes_step


class ParameterUpdate(NamedTuple):
    """A parameter's new value, or None for Samba's default, and what goes wrong without it."""

    name: str
    value: str | None
    reason: str


def parameter_updates(state: ShareState, share: SmbShare) -> Iterator[ParameterUpdate]:
    if share.in_registry and has_own_bins(share):
        yield from _bin_updates(state, share)
    for name, value in posix_locking_change(state, share, state.nfs.exports).items():
        if value is None:
            yield ParameterUpdate(name, value, _("Its locks are hidden from the NFS clients of the same files."))
        else:
            yield ParameterUpdate(name, value, _("An open file with a lock does not survive a reconnection."))


def _bin_updates(state: ShareState, share: SmbShare) -> Iterator[ParameterUpdate]:
    """A filter that the administrator has set is kept, even an empty one."""
    for node in state.clustered_nodes:
        share = with_global_command(share, node.global_parameters)
    wanted = bin_parameters(share, share_spec(share))
    reason = _("When it is full, deleted files bypass the recycle bin and are lost.")
    if size_limit(share) or has_flat_bins(share):
        if ROOT_PREEXEC in wanted and not prepares_bins(share):
            yield ParameterUpdate(ROOT_PREEXEC, wanted[ROOT_PREEXEC], reason)
        if not has_flat_bins(share):
            yield ParameterUpdate(KEEP_TREE, wanted[KEEP_TREE], reason)
    sections = (share.parameters, *(node.global_parameters for node in state.clustered_nodes))
    for name, value in BIN_FILTERS.items():
        if all(find_parameter(section, name) is None for section in sections):
            yield ParameterUpdate(name, value, _("Temporary and lock files fill its recycle bins."))


def with_outdated_settings(state: ShareState) -> ShareState:
    """Note what needs an update in the state, so that a recording is judged as it was when it was made."""
    outdated = tuple(share.name for share in state.shares if any(parameter_updates(state, share)))
    return replace(state, outdated_shares=outdated, stock_homes_nodes=tuple(nodes_with_stock_homes(state)))


def update_problems(state: ShareState) -> Iterator[Problem]:
    for share in state.shares:
        if share.name in state.outdated_shares and not is_share_disabled(share):
            yield Problem(
                key=f"share/smb/{share.name}/outdated",
                severity=Severity.WARN,
                title=_("The settings of share {name} need an update").format(name=share.name),
                text=join_sentences(*dict.fromkeys(update.reason for update in parameter_updates(state, share))),
                advice=(_("Update them on the Shares page, or run “cluster upgrade”."),),
                action=Action("share.smb.update", subject=share.name, label=_("Update settings…")),
                subject=share.name,
            )
    if state.stock_homes_nodes:
        text = _("smb.conf on {nodes} still has Debian's [homes] section.")
        yield Problem(
            key="share/smb/stock-homes",
            severity=Severity.WARN,
            title=_("Every SMB user sees a share of their own name"),
            text=text.format(nodes=summarize_names(state.stock_homes_nodes)),
            advice=(_("Run “cluster upgrade” to remove it. To keep the section, change its comment."),),
            action=Action("share.smb", subject="homes", label=_("Show share")),
        )


@rebuildable_from_fresh_state
def plan_update_share(state: ShareState, name: str, cluster: str) -> Plan:
    """Raises AlreadyInEffect, InvalidInput or NotFound."""
    node = require_admin_node(state).name
    share = state.require_share(name)
    updates = {update.name: update.value for update in parameter_updates(state, share)}
    if not updates:
        raise AlreadyInEffect(_("The share already has these settings."))
    steps: list[Step] = []
    if ROOT_PREEXEC in updates:
        steps += program_steps(member.name for member in require_all_members(state))
    for parameter, value in updates.items():
        step = share_parameter_step(node, share, parameter, value)
        if parameter in (*BIN_FILTERS, ROOT_PREEXEC):  # Their values are too long for a title.
            step = replace(step, title=_("Store {name} in Samba's registry").format(name=parameter))
        steps.append(step)
    changed = {parameter: value for parameter, value in updates.items() if value is not None}
    consequences = list(bin_layout_consequences(share, replace(share, parameters={**share.parameters, **changed})))
    if BIN_FILTERS.keys() & updates.keys():
        consequences.append(temporary_files_consequence())
    if POSIX_LOCKING in changed:
        consequences.append(Consequence(Severity.INFO, _("Programs on a mount of the volume no longer see SMB locks")))
    consequences.append(Consequence(Severity.INFO, _("SMB clients get the new settings when they reconnect")))
    title = _("Update the settings of share {name}").format(name=share.name)
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=_("Undo “{title}” in the audit log.").format(title=title),
        locked_resources=("share/smb",),
        icon="pencil",
        rollback_on_failure=True,
    )


def plan_remove_stock_homes(state: ShareState, cluster: str) -> Plan:
    title = _("Users can no longer connect to their home directories on the nodes")
    text = _("The users that this application creates have none. Shares of home directories are not affected.")
    return Plan(
        title=_("Comment out Debian's unchanged [homes] section"),
        cluster=cluster,
        steps=tuple(map(stock_homes_step, nodes_with_stock_homes(state))),
        consequences=(Consequence(Severity.INFO, title, text),),
        locked_resources=("share/smb",),
    )
