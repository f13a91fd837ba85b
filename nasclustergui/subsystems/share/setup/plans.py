"""Plan clustered SMB, or further nodes for it. No I/O."""

from collections.abc import Iterator, Sequence
from dataclasses import asdict, replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import sort_by_severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Plan, Step, in_parallel, sharing_earlier_undo
from nasclustergui.core.ports import PortRule
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.service_catalog import SAMBA
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.announcements.steps import announcer_steps, member_announcer_steps
from nasclustergui.subsystems.share.holders.facts import PACKAGES as FAILOVER_PACKAGES
from nasclustergui.subsystems.share.holders.steps import failover_member_steps
from nasclustergui.subsystems.share.holders.validation import require_capable_holder
from nasclustergui.subsystems.share.home_folders.steps import installation_steps_for
from nasclustergui.subsystems.share.model.domain import DomainJoinSpec
from nasclustergui.subsystems.share.mounts import mount_steps, unmount_command
from nasclustergui.subsystems.share.samba.account_steps import copy_accounts_steps
from nasclustergui.subsystems.share.samba.bin_cleaner import cleaner_steps_for
from nasclustergui.subsystems.share.samba.bin_guard import guard_installation_steps
from nasclustergui.subsystems.share.samba.change_log_steps import new_member_log_steps
from nasclustergui.subsystems.share.setup import steps, validation
from nasclustergui.subsystems.share.setup.consequences import setup_consequences
from nasclustergui.subsystems.share.setup.domain import DomainSetupSteps, domain_setup_steps
from nasclustergui.subsystems.share.setup.model import SAMBA_BACKUP_DIR, SmbClusterSpec, SmbNodeFacts, SmbSetupFacts
from nasclustergui.subsystems.share.setup.nfs_membership import nfs_join_steps
from nasclustergui.subsystems.share.versions.steps import version_service_steps_for
from nasclustergui.subsystems.share.volume_options import volume_options_step, with_options_undo


@rebuildable_from_fresh_state
def plan_set_up_smb(facts: SmbSetupFacts, spec: SmbClusterSpec, join: DomainJoinSpec | None = None) -> Plan:
    """Plan what is missing. Raises AlreadyInEffect, NameTaken or InvalidInput."""
    setup = smb_setup_steps(facts, spec, join)
    if not setup.steps:
        nodes = summarize_names(facts.default_spec.nodes)
        raise AlreadyInEffect(_("{service} is already set up on {nodes}.").format(service=SAMBA.title, nodes=nodes))
    changed_nodes = dict.fromkeys(step.node for step in setup.steps if step.node)
    volume_settings = () if facts.ctdb_members else (f"gluster/{spec.volume}/settings",)
    return Plan(
        title=_("Add nodes to clustered SMB") if facts.ctdb_members else _("Set up clustered SMB"),
        cluster=facts.profile.name,
        steps=setup.steps,
        consequences=setup.consequences,
        undo_text=_("Each node has a backup of its earlier configuration in {path}.").format(path=SAMBA_BACKUP_DIR),
        cancel_effect_text=_(
            "If you cancel, Samba's earlier configuration is restored. Packages and firewall rules stay."
        ),
        locked_resources=("share", *volume_settings, *(f"node/{name}/system" for name in changed_nodes)),
        icon="plus",
        rollback_on_failure=True,
    )


def smb_setup_steps(
    facts: SmbSetupFacts, requested: SmbClusterSpec, join: DomainJoinSpec | None = None
) -> LifecycleSteps:
    """Return the steps that are still needed. Raises InvalidInput."""
    spec = replace(facts.default_spec, **{name: value for name, value in asdict(requested).items() if value})
    joining = [node for node in _selected_nodes(facts, spec) if not node.is_ctdb_member]
    all_nodes = (*facts.ctdb_members, *joining)
    profile_steps = [
        steps.add_to_profile_step(node.name) for node in all_nodes if node.name not in facts.profile.share.nodes
    ]
    if facts.ctdb_members:
        spec = replace(spec, announces_name=False)  # A new member does as the others do.
        validation.check_same_cluster(facts.default_spec, spec)
        if not joining:
            return LifecycleSteps(tuple(profile_steps))
        validation.check_can_grow(facts, joining)
    validation.check_spec(facts, spec)
    for node in joining:
        validation.check_node(node, spec)
        if _uses_ceph(facts):
            require_capable_holder(node.name, node.holder)
    domain = domain_setup_steps(facts, spec, joining, join)
    nfs = nfs_join_steps(facts, (node.name for node in joining))
    consequences = [*setup_consequences(facts, spec, joining), *domain.consequences, *nfs.consequences]
    for node in all_nodes:
        consequences += firewall_warnings(node.name, node.firewall, _port_rules(node, all_nodes))
    return LifecycleSteps(
        steps=(
            *domain.first,
            *_preparation_steps(facts, spec, joining, domain),
            *nfs.steps,
            *_cluster_steps(facts, spec, joining, domain),
            *profile_steps,
        ),
        consequences=sort_by_severity(consequences),
    )


def _selected_nodes(facts: SmbSetupFacts, spec: SmbClusterSpec) -> Iterator[SmbNodeFacts]:
    # Without a member in sight, an unreachable share node may belong to a cluster that a new one would collide with.
    required = spec.nodes if facts.ctdb_members else (*spec.nodes, *facts.profile.share.nodes)
    for name in required:
        if name not in facts.nodes:
            unknown = _("The profile has no node “{node}”.").format(node=name)
            raise InvalidInput(facts.errors.get(name, unknown), field="nodes")
    return (node for name, node in facts.nodes.items() if name in spec.nodes or node.ctdb.is_setup_unfinished)


def _uses_ceph(facts: SmbSetupFacts) -> bool:
    return facts.share_state is not None and facts.share_state.uses_ceph


def _port_rules(node: SmbNodeFacts, all_nodes: Sequence[SmbNodeFacts]) -> tuple[PortRule, ...]:
    if node.is_ctdb_member:
        return SAMBA.peer_rules([other.private_address for other in all_nodes if not other.is_ctdb_member])
    return SAMBA.port_rules([other.private_address for other in all_nodes])


def _preparation_steps(
    facts: SmbSetupFacts, spec: SmbClusterSpec, joining: Sequence[SmbNodeFacts], domain: DomainSetupSteps
) -> Iterator[Step]:
    """Yield the steps that interrupt no client."""
    first = joining[0]
    all_nodes = (*facts.ctdb_members, *joining)
    if not any(node.ctdb.private_addresses for node in all_nodes):
        yield steps.address_check_step(first.name, spec)
    packages = (*SAMBA.packages, *domain.packages, *(FAILOVER_PACKAGES if _uses_ceph(facts) else ()))
    installation: list[Step] = []
    for node in all_nodes:
        vfs_packages = node.vfs_packages if spec.volume or node.volumes else ()
        if not node.is_ctdb_member and (missing := (*node.packages.missing(packages), *vfs_packages)):
            installation.append(install_step(node.name, missing))
        installation += firewall_steps(node.name, node.firewall, _port_rules(node, all_nodes))
    yield from in_parallel(_("Prepare the nodes"), (*installation, *domain.after_installation))
    if spec.volume and not facts.ctdb_members:
        options = volume_options_step(spec.volume, first.name)
        yield with_options_undo(options, spec.volume, facts.volumes[spec.volume].options, first.samba_group_options)
    if facts.share_state is not None:
        yield from (step for node in joining for step in copy_accounts_steps(facts.share_state, node.share_node))
    yield from member_mount_steps(facts, spec, joining)
    yield from member_cleaner_steps(facts, joining)
    for node in joining:
        if spec.announces_name:
            yield from announcer_steps(node.name, node.firewall)
        else:
            yield from member_announcer_steps(facts.share_state, node.name, node.firewall)
        yield from failover_member_steps(facts.share_state, node.name)
    if spec.volume:
        yield steps.lock_directory_step(first.name, spec.volume)


def member_mount_steps(facts: SmbSetupFacts, spec: SmbClusterSpec, joining: Sequence[SmbNodeFacts]) -> Iterator[Step]:
    """Mount the volume of the cluster lock, and all volumes that the members mount."""
    wanted = {spec.volume, *(volume for member in facts.ctdb_members for volume in member.enabled_mount_names)}
    for name in sorted(wanted):
        volume = facts.volumes.get(name)
        if volume is None:
            continue
        for step in mount_steps(name, [node.name for node in joining]):
            was_mounted = name in facts.nodes[step.node].enabled_mount_names
            yield replace(
                step,
                undo_command=None if was_mounted else unmount_command(name),
                postconditions=step.postconditions if volume.is_started else (),
            )


def member_cleaner_steps(facts: SmbSetupFacts, joining: Sequence[SmbNodeFacts]) -> Iterator[Step]:
    """Install what the shares' recycle bins, limits and change log need, since any member can serve them or lead.

    The guard of the bins comes in any case, because it could be added later only with a restart of smbd.
    """
    names = [node.name for node in joining]
    shares = facts.share_state.shares if facts.share_state else ()
    yield from cleaner_steps_for(shares, names) or guard_installation_steps(names)
    yield from new_member_log_steps(shares, names)
    yield from version_service_steps_for(shares, names)
    yield from installation_steps_for(shares, names)


def _cluster_steps(
    facts: SmbSetupFacts, spec: SmbClusterSpec, joining: Sequence[SmbNodeFacts], domain: DomainSetupSteps
) -> Iterator[Step]:
    node_lines = list(facts.ctdb_members[0].ctdb.nodes_file_lines) if facts.ctdb_members else []
    node_lines += [node.private_address for node in joining if node.private_address not in node_lines]
    names = [node.name for node in joining]
    conversion = (step for node in joining for step in steps.convert_to_ctdb_steps(node, spec, node_lines))
    yield from in_parallel(_("Configure CTDB"), (*conversion, *domain.before_start))
    yield from steps.node_list_steps(facts.ctdb_members, node_lines)
    yield from in_parallel(_("Start the services"), (sharing_earlier_undo(steps.start_step(name)) for name in names))
    yield from domain.after_start
    yield from in_parallel(_("Wait until CTDB is healthy"), (steps.health_step(name, spec) for name in names))
    yield from domain.when_healthy
    yield from (steps.import_samba_data_step(node.name) for node in joining if node.samba.is_configured)
    yield from in_parallel(_("Record what has been set up"), map(steps.completion_step, names))
