"""What joining and leaving a domain mean for clients."""

from collections.abc import Iterator, Mapping

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import AccessEffect, Consequence
from nasclustergui.subsystems.share.config.accounts import smb_users
from nasclustergui.subsystems.share.config.domain import domain_id_option
from nasclustergui.subsystems.share.model.domain import ComputerAccount, DomainJoinSpec
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState


def join_consequences(
    state: ShareState, account: ComputerAccount, spec: DomainJoinSpec, settings: Mapping[str, str]
) -> Iterator[Consequence]:
    yield _restart(state)
    if open_shares := [share.name for share in state.shares if not share.parameter_value("valid users")]:
        title = _("All domain users can connect to {shares}").format(shares=summarize_names(open_shares))
        text = _("These shares are not limited to certain users.")
        yield Consequence(Severity.WARN, title, text, access_effect=AccessEffect.WIDENS)
    if spec.reuses_account:
        title = _("The computer account {name} gets a new password").format(name=account.name)
        yield Consequence(Severity.WARN, title, _("Any other server that uses it loses its membership."))
    if smb_users(state):
        text = _("While no domain controller responds, they must log in as {name}.")
        yield Consequence(Severity.INFO, _("Local SMB users are kept"), text.format(name=f"{account.name}\\NAME"))
    ids = domain_id_option(ShareNode("", global_parameters=settings), "range")
    yield Consequence(Severity.INFO, _("The domain's accounts get the IDs {range} on all nodes").format(range=ids))
    yield dns_consequence(account, is_updated=spec.updates_dns and bool(state.public_addresses))


def dns_consequence(account: ComputerAccount, *, is_updated: bool) -> Consequence:
    title = _("Clients connect to {name}").format(name=f"\\\\{account.dns_name}")
    return Consequence(Severity.INFO, title, "" if is_updated else _("Enter that name in DNS yourself."))


def leave_consequences(state: ShareState, account: ComputerAccount, *, keeps_account: bool) -> Iterator[Consequence]:
    title = _("The users of {domain} lose access to all shares").format(domain=account.realm)
    text = _("Their files keep their numeric owners. If you join another domain, choose another ID range.")
    yield Consequence(Severity.CRITICAL, title, text)
    yield _restart(state)
    if keeps_account:
        title = _("The computer account {name} and its DNS records stay in the domain").format(name=account.name)
        yield Consequence(Severity.INFO, title)
    else:
        title = _("{name} may no longer resolve").format(name=account.dns_name)
        yield Consequence(Severity.WARN, title, _("This also affects local users and NFS clients that use the name."))


def _restart(state: ShareState) -> Consequence:
    nodes = summarize_names(node.name for node in state.clustered_nodes)
    title = _("Samba restarts on {nodes}").format(nodes=nodes)
    return Consequence(Severity.WARN, title, _("SMB clients are disconnected and must reopen their files."))
