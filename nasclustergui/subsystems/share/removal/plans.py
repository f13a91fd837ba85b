"""Plan the removal of clustered SMB. An interrupted removal can be planned again."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell
from nasclustergui.session.profile_driver import profile_step
from nasclustergui.subsystems.share.announcements.model import is_announced
from nasclustergui.subsystems.share.announcements.steps import removal_steps
from nasclustergui.subsystems.share.domain.dns_renewal import dns_renewal_removal_step
from nasclustergui.subsystems.share.guards import unreadable_members_text
from nasclustergui.subsystems.share.home_folders.steps import program_removal_step
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.mounts import mount_point
from nasclustergui.subsystems.share.nfs.setup import removal_step
from nasclustergui.subsystems.share.samba.bin_guard import guard_removal_step
from nasclustergui.subsystems.share.samba.change_log_steps import change_log_removal_step
from nasclustergui.subsystems.share.setup.model import SmbNodeFacts, SmbSetupFacts
from nasclustergui.subsystems.share.setup.steps import leave_steps
from nasclustergui.subsystems.share.texts import connected_clients_text, unsaved_files_text
from nasclustergui.subsystems.share.versions.steps import version_service_removal_step

SAVED_SHARES_FILE = "/var/lib/nascluster/removed-shares.conf"
_HOLDS_NONE = 'for address; do ! ip -o addr show to "${address%/*}" | grep . >&2 || exit; done'


@rebuildable_from_fresh_state
def plan_remove_smb(state: ShareState, facts: SmbSetupFacts) -> Plan:
    nodes = _affected_nodes(facts)
    if state.domain:
        text = _("The cluster is a member of the domain {domain}.").format(domain=state.domain)
        raise InvalidInput(text, hint=_("Leave the domain first."))
    if state.failover_volumes:
        text = _("These failover volumes need CTDB: {volumes}.").format(volumes=summarize_names(state.failover_volumes))
        raise InvalidInput(text, hint=_("Delete the failover volumes first."))
    if state.nfs.exports:
        text = _("These NFS exports need the floating addresses: {paths}.")
        paths = summarize_names([export.path for export in state.nfs.exports])
        raise InvalidInput(text.format(paths=paths), hint=_("Delete the exports first."))
    readable = [node.name for node in state.clustered_nodes if node.ctdb_leader and not node.config_error]
    title = _("Remove clustered SMB")
    steps = (
        *map(_save_shares_step, readable),
        *(removal_steps(node.name for node in nodes) if is_announced(state) or not readable else ()),
        *in_parallel(title, (step for node in nodes for step in _node_steps(state, node))),
        *(_profile_step(node.name) for node in nodes if not state.nfs.server(node.name).has_unmanaged_server),
    )
    undo = _("Set up clustered SMB again, and create the users and shares again.")
    saved = _("The shares' parameters are saved in {file}.").format(file=SAVED_SHARES_FILE) if readable else ""
    return Plan(
        title=title,
        cluster=facts.profile.name,
        steps=steps,
        consequences=tuple(_consequences(state, nodes, is_readable=bool(readable))),
        undo_text=join_sentences(undo, saved),
        cancel_effect_text=_("What has been changed stays so. Run the plan again to finish."),
        confirmation_name=facts.profile.name,
        locked_resources=("share", *(f"node/{node.name}/system" for node in nodes)),
        icon="trash-2",
    )


def _affected_nodes(facts: SmbSetupFacts) -> list[SmbNodeFacts]:
    known = {address for node in facts.nodes.values() for address in (node.private_address, *node.all_addresses)}
    listed = {address for member in facts.ctdb_members for address in member.ctdb.private_addresses}
    if missing := [name for name in facts.profile.share.nodes if name in facts.errors] or sorted(listed - known):
        raise InvalidInput(unreadable_members_text(missing))
    for member in facts.ctdb_members:
        if not member.ctdb.is_managed_by_app:
            text = _("CTDB on {node} was set up by hand, so its earlier configuration is unknown.")
            raise InvalidInput(text.format(node=member.name))
    nodes = [
        node
        for node in facts.nodes.values()
        if node.is_ctdb_member or (node.name in facts.profile.share.nodes and _has_left(node, listed))
    ]
    if not nodes:
        raise AlreadyInEffect(_("Samba is not clustered on these nodes."))
    return nodes


def _has_left(node: SmbNodeFacts, listed_addresses: set[str]) -> bool:
    """Return whether an interrupted removal has already taken the node out of CTDB."""
    was_member = bool(node.enabled_mount_names) or not listed_addresses.isdisjoint(node.all_addresses)
    return was_member and "smbd" not in node.active_units


def _save_shares_step(node: str) -> Step:
    command = shell(with_replace_file('replace_file --mode 600 "$1" net conf list'), SAVED_SHARES_FILE, timeout=90.0)
    description = _("{file} has the new contents").format(file=SAVED_SHARES_FILE)
    is_saved = command_succeeds(description, shell('net conf list | cmp - "$1"', SAVED_SHARES_FILE))
    return Step(_("Save the parameters of the shares"), node, command, driver="nodes").with_postconditions(is_saved)


def _node_steps(state: ShareState, node: SmbNodeFacts) -> Iterator[Step]:
    if state.nfs.server(node.name).config:
        yield removal_step(node.name)
    yield guard_removal_step(node.name)
    yield change_log_removal_step(node.name)
    if any(share.has_user_directories for share in state.shares):
        yield program_removal_step(node.name)
    if any(each.serves_versions for each in state.nodes):
        yield version_service_removal_step(node.name)
    if node.share_node.domain:
        yield dns_renewal_removal_step(node.name)
    stop, *others = leave_steps(node)
    is_released = command_succeeds(_("The node holds no floating address"), shell(_HOLDS_NONE, *node.ctdb.addresses))
    yield replace(stop, risk=Risk.DESTRUCTIVE).with_postconditions(is_released)
    yield from others


def _profile_step(node: str) -> Step:
    return profile_step(_("Remove {node} from the profile's share nodes").format(node=node), "share", "remove", node)


def _consequences(state: ShareState, nodes: Sequence[SmbNodeFacts], *, is_readable: bool) -> Iterator[Consequence]:
    names = [*(share.name for share in state.shares), *(entry.address for entry in state.public_addresses)]
    text = _("This affects: {names}.").format(names=", ".join(names)) if names else ""
    yield Consequence(Severity.CRITICAL, _("All SMB shares and floating addresses go offline"), text)
    text = _("After a new setup they have other SIDs, so their entries in Windows ACLs no longer apply.")
    yield Consequence(Severity.CRITICAL, _("The cluster's SMB users lose their passwords"), text)
    if not is_readable:
        text = _("The shares are not saved, and a domain membership would go unnoticed.")
        yield Consequence(Severity.WARN, _("Samba's configuration cannot be read on any node.").removesuffix("."), text)
    if any(node.change_collector.is_enabled for node in state.nodes):
        yield Consequence(Severity.WARN, _("The log of who has changed files is deleted"))
    if state.sessions:
        files = (file for session in state.sessions for file in session.files)
        text = join_sentences(connected_clients_text(state.sessions), unsaved_files_text(files))
        yield Consequence(Severity.WARN, _("All SMB clients are disconnected"), text)
    if mounts := sorted({mount_point(name) for node in nodes for name in node.enabled_mount_names}):
        text = _("Other programs that use these paths lose access too.")
        yield Consequence(Severity.WARN, _("These mounts are removed: {paths}").format(paths=", ".join(mounts)), text)
    yield Consequence(Severity.INFO, _("Each node gets its earlier smb.conf back, and its Samba stays stopped"))
    text = _("Unix accounts, packages, firewall rules and volume options are kept too.")
    yield Consequence(Severity.OK, _("All files remain on the volume"), text)
