"""The problems of users and groups that are not the same on all nodes."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.share.config.accounts import align_ids_advice, groups_in_use, smb_users
from nasclustergui.subsystems.share.config.admission import refused_users
from nasclustergui.subsystems.share.model.state import ShareState


def account_problems(state: ShareState) -> Iterator[Problem]:
    if not state.clustered_nodes:
        return
    accounts = (*smb_users(state), *groups_in_use(state))
    if missing := [account for account in accounts if account.missing_on_nodes]:
        names = summarize_names(account.samba_name for account in missing)
        nodes = summarize_names(node for account in missing for node in account.missing_on_nodes)
        is_refusing = _refuses_users_now(state)
        yield Problem(
            key="share/users/missing",
            severity=Severity.CRITICAL if is_refusing else Severity.WARN,
            title=_("Users or groups are missing on {nodes}: {names}").format(nodes=nodes, names=names),
            text=_("Users who connect to these nodes are refused.")
            if is_refusing
            else _("After a failover, clients may see different files or permissions."),
            action=Action("share.users.sync", subject="", label=_("Create missing users and groups…")),
        )
    if differing := [account for account in accounts if account.ids_differ or account.memberships_differ]:
        first = differing[0]
        has_other_members = first.is_group and not first.ids_differ
        yield Problem(
            key="share/users/differ",
            severity=Severity.CRITICAL if not missing and _refuses_users_now(state) else Severity.WARN,
            title=_("Users or groups differ between the nodes: {names}").format(
                names=summarize_names(account.samba_name for account in differing)
            ),
            text=_("A client's rights depend on the node that serves it."),
            advice=(
                _("Edit the group to give it the same members everywhere.")
                if has_other_members
                else align_ids_advice(),
            ),
            action=Action("share.users", subject=first.samba_name, label=_("Show users")),
        )


def _refuses_users_now(state: ShareState) -> bool:
    """Return whether a node with clients refuses a user whom another node admits to the same share."""
    nodes = [node for node in state.clustered_nodes if node.has_current_accounts]
    references = {node.smb_memberships: node for node in nodes}.values()
    return any(
        refused_users(share, node, reference)
        for node in nodes
        if state.receives_clients(node.name)
        for share in state.shares
        if share.is_cluster_wide
        for reference in references
        if reference.smb_memberships != node.smb_memberships
    )
