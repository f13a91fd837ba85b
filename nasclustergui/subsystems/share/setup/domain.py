"""The domain's part of the setup: new nodes of a member cluster, and a new cluster that grows from a member."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Step, sharing_earlier_undo
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.config import domain as settings
from nasclustergui.subsystems.share.domain import steps, validation
from nasclustergui.subsystems.share.domain.commands import python_command
from nasclustergui.subsystems.share.domain.consequences import dns_consequence
from nasclustergui.subsystems.share.domain.dns_renewal import dns_renewal_steps
from nasclustergui.subsystems.share.domain.faults import require_usable_domain
from nasclustergui.subsystems.share.model.domain import DOMAIN_PACKAGES, DomainJoinSpec
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.setup.model import (
    UNFINISHED_SETUP_BACKUP_DIR,
    SmbClusterSpec,
    SmbNodeFacts,
    SmbSetupFacts,
)

_AWAIT_DATABASES = "for try in $(seq 90); do ctdb runstate startup running && exit; sleep 2; done; exit 1"


class DomainLoginRequired(InvalidInput):
    """The new cluster must join the domain of one of its nodes."""


@dataclass(frozen=True)
class DomainSetupSteps:
    """What a domain adds to each phase of the setup. It is empty without a domain."""

    packages: tuple[str, ...] = ()
    first: tuple[Step, ...] = ()
    after_installation: tuple[Step, ...] = ()
    before_start: tuple[Step, ...] = ()
    after_start: tuple[Step, ...] = ()
    when_healthy: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()


def domain_setup_steps(
    facts: SmbSetupFacts, spec: SmbClusterSpec, joining: Sequence[SmbNodeFacts], join: DomainJoinSpec | None
) -> DomainSetupSteps:
    """Raises InvalidInput if a node would lose its membership or its IDs, or cannot reach the domain."""
    members = [node for node in joining if node.share_node.domain]
    source = (*facts.ctdb_members, *members, *joining)[0].share_node
    for node in (*members, *joining):  # Members first, since their obstacles apply to the others too.
        if not node.ctdb.is_setup_unfinished and (reason := _obstacle(node.share_node, source)):
            text = _("Samba on {node} cannot be converted to clustered SMB.").format(node=node.name)
            raise InvalidInput(text, field="nodes", hint=reason)
    if not source.domain:
        return DomainSetupSteps()
    result = new_member_steps(facts, source, [node.name for node in joining])
    result = replace(result, consequences=(*_former_account_consequences(members), *result.consequences))
    return result if facts.ctdb_members else _with_join(result, spec, joining, join)


def new_member_steps(
    facts: SmbSetupFacts, source: ShareNode, nodes: Sequence[str], *, copies_smb_conf: bool = False
) -> DomainSetupSteps:
    """Return the steps that make the nodes members like the source. CTDB gives them the account and allocated IDs."""
    if not source.domain:
        return DomainSetupSteps()
    account = settings.computer_account(source)
    lookups = facts.domain_lookups
    require_usable_domain({node: lookups[node] for node in nodes if node in lookups})
    parameters = settings.copied_settings(source)
    configuration = [] if copies_smb_conf else [steps.configure_step(node, parameters) for node in nodes]
    title = _("The users of {domain} get the same IDs as on {node}").format(domain=account.realm, node=source.name)
    return DomainSetupSteps(
        packages=DOMAIN_PACKAGES,
        after_installation=tuple(steps.reachability_step(node, account) for node in nodes if node not in lookups),
        before_start=(*map(sharing_earlier_undo, configuration), *map(steps.enable_winbind_step, nodes)),
        when_healthy=(
            *(steps.trust_step(node, parameters) for node in nodes),
            *(step for node in nodes for step in steps.kerberos_id_steps(node, parameters)),
        ),
        consequences=(Consequence(Severity.INFO, title),),
    )


def must_join_text(member: ShareNode) -> str:
    text = _("{node} is a member of {domain}, so the cluster must join that domain.")
    return text.format(node=member.name, domain=member.domain)


def _obstacle(node: ShareNode, source: ShareNode) -> str:
    if node.domain and (node.domain != source.domain or not node.is_domain_member):
        return _("Samba would lose its membership of the domain {domain}.").format(domain=node.domain)
    if not source.domain:
        return ""
    if node.name != source.name and (node.domain or settings.has_id_range(node)):
        allocates_ids = node.domain and settings.domain_id_option(node, "backend") in settings.ALLOCATING_BACKENDS
        if allocates_ids or settings.id_mapping(node) != settings.id_mapping(source):
            text = _("Its ID mapping may differ from that of {node}, so its files could get other owners.")
            return text.format(node=source.name)
    return settings.copy_obstacle(source)


def _former_account_consequences(members: Sequence[SmbNodeFacts]) -> Iterator[Consequence]:
    if names := [settings.netbios_name(node.share_node) for node in members if not node.ctdb.is_setup_unfinished]:
        title = _("These computer accounts are no longer used: {names}").format(names=summarize_names(names))
        text = _("Kerberos logins to these names fail. Delete the accounts after the setup.")
        yield Consequence(Severity.WARN, title, text)


def _with_join(
    result: DomainSetupSteps, spec: SmbClusterSpec, joining: Sequence[SmbNodeFacts], join: DomainJoinSpec | None
) -> DomainSetupSteps:
    """Give the cluster an account of its own, so that a rollback finds the member's account intact."""
    members = [node for node in joining if node.share_node.domain]
    source = members[0]
    account = replace(settings.computer_account(source.share_node), name=spec.name.upper())
    validation.check_account(account)
    if spec.workgroup.upper() != account.workgroup:
        text = _("The workgroup must be {workgroup}, as in the domain.")
        raise InvalidInput(text.format(workgroup=account.workgroup), field="workgroup")
    has_cluster_name = settings.netbios_name(source.share_node) == account.name
    if has_cluster_name and not source.ctdb.is_setup_unfinished:
        text = _("The cluster needs another name than the computer account of {node}.")
        raise InvalidInput(text.format(node=source.name), field="name")
    if join is None:
        hint = _("Set up clustered SMB separately, with the login of a domain administrator.")
        raise DomainLoginRequired(must_join_text(source.share_node), hint=hint)
    validation.check_login(join.login)
    join = replace(join, reuses_account=has_cluster_name)  # An interrupted setup may have created it.
    login = steps.login_step(source.name, account, join.login, account_may_exist=join.reuses_account)
    addresses = [address.partition("/")[0] for address in spec.addresses]
    wait = shell(_AWAIT_DATABASES, timeout=360.0)
    # The driver of the shares exists only once the profile lists share nodes.
    return replace(
        result,
        first=(replace(login, driver="nodes"),),
        after_start=(
            *(Step(_("Wait for CTDB's databases"), node.name, wait, driver="nodes") for node in joining),
            *_id_import_steps(members),
            *(replace(step, driver="nodes") for step in steps.account_steps(source.name, account, join, addresses)),
        ),
        when_healthy=(*result.when_healthy, *dns_renewal_steps(node.name for node in joining if join.updates_dns)),
        consequences=(*result.consequences, dns_consequence(account, is_updated=join.updates_dns)),
    )


def _id_import_steps(members: Sequence[SmbNodeFacts]) -> Iterator[Step]:
    """After an interruption all nodes look like members, and only their backups tell which one was."""
    smb_conf = f"{UNFINISHED_SETUP_BACKUP_DIR}/smb.conf"
    is_resumed = members[0].ctdb.is_setup_unfinished
    is_copied = command_succeeds(
        _("The cluster has the earlier ID mapping"), python_command("import_id_mapping", "verify", smb_conf)
    )
    for node in members if is_resumed else members[:1]:
        title = _("Copy the ID mapping of {node} to the cluster").format(node=node.name)
        command = python_command("import_id_mapping", "copy", smb_conf)
        yield Step(title, node.name, command, driver="nodes", postconditions=(is_copied,))
