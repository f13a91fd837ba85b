"""The problems in the configuration of a domain's members."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.share.config.domain import id_mapping
from nasclustergui.subsystems.share.domain.faults import name_service_fault
from nasclustergui.subsystems.share.model.state import ShareState


def domain_status_action() -> Action:
    return Action("share.users.domain-status", "", _("Domain status…"))


def membership_problems(state: ShareState) -> Iterator[Problem]:
    nodes = [node for node in state.clustered_nodes if not node.error and not node.config_error]
    member = next((node for node in nodes if node.is_domain_member), None)
    if member is None:
        return
    differing = [node.name for node in nodes if node.domain != member.domain or id_mapping(node) != id_mapping(member)]
    if differing:
        title = _("The domain or the ID mapping on {nodes} differs from that on {node}")
        yield Problem(
            key="share/domain-settings",
            severity=Severity.CRITICAL,
            title=title.format(nodes=summarize_names(differing), node=member.name),
            text=_("Depending on the node, domain users can be refused or get other IDs."),
            advice=(_("If joining or leaving was interrupted, repeat it. Otherwise, compare the nodes' smb.conf."),),
            action=domain_status_action(),
            subject=member.domain,
        )


def name_service_problems(state: ShareState) -> Iterator[Problem]:
    for node in state.nodes:
        if node.smbd_running and (fault := name_service_fault(node)):
            yield Problem(
                key=f"share/nodes/{node.name}/winbind/nsswitch",
                severity=Severity.CRITICAL if state.receives_clients(node.name) else Severity.WARN,
                title=fault.title,
                text=_("Logins of domain users can fail on {nodes}.").format(nodes=node.name),
                advice=(fault.advice,),
                action=domain_status_action(),
                subject=node.name,
                silenced_with_nodes=(node.name,),
            )
