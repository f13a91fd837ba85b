"""The people and groups that the People page lists: the cluster's own, and those of its domain that it knows of."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass

from nasclustergui.core.state_cache import cached_while_unchanged
from nasclustergui.subsystems.share.config.accounts import (
    ClusterAccount,
    ShareIndex,
    account_inputs,
    smb_groups,
    smb_users,
)
from nasclustergui.subsystems.share.guards import sessions_read_error
from nasclustergui.subsystems.share.model.sessions import SmbSession
from nasclustergui.subsystems.share.model.share_spec import GROUP_PREFIXES
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.smb.domain_names import domain_entries

_ANONYMOUS = "(anonymous)"  # The user of a session without a login


@dataclass(frozen=True)
class ListedAccount:
    """A person or a group.

    Attributes:
        domain: The domain that manages it, or "". Only the name of such an account is known.
        session_count: None if the sessions cannot be read.
    """

    account: ClusterAccount
    named_in_shares: tuple[str, ...] = ()
    domain: str = ""
    session_count: int | None = 0

    @property
    def key(self) -> str:
        """Sessions and shares may spell a domain account differently."""
        return self.account.samba_name.lower() if self.domain else self.account.samba_name

    def owns(self, session: SmbSession) -> bool:
        return session.user.lower() == self.key.lower()


def list_people(state: ShareState) -> list[ListedAccount]:
    people = {listed.key.lower(): listed for listed in _configured_accounts(state) if not listed.account.is_group}
    for name in _connected_domain_users(state):
        people.setdefault(name.lower(), ListedAccount(ClusterAccount(name, ids_by_node={}), domain=state.domain))
    counts = Counter(session.user.lower() for session in state.sessions)
    without_sessions = None if sessions_read_error(state) else 0
    return [_with_session_count(listed, counts.get(name, without_sessions)) for name, listed in people.items()]


def list_groups(state: ShareState) -> list[ListedAccount]:
    return [listed for listed in _configured_accounts(state) if listed.account.is_group]


def _with_session_count(listed: ListedAccount, count: int | None) -> ListedAccount:
    if count == listed.session_count:
        return listed
    return ListedAccount(listed.account, listed.named_in_shares, listed.domain, session_count=count)


def _find_configured_accounts(state: ShareState) -> Iterator[ListedAccount]:
    index = ShareIndex(state)
    for account in (*smb_users(state), *smb_groups(state)):
        yield ListedAccount(account, tuple(index.shares_naming(account)))
    member = next((node for node in state.nodes if node.is_domain_member and not node.error), None)
    entries = (entry for share in state.shares for entry in domain_entries(member, share)) if member else ()
    named = (
        ClusterAccount(entry.lstrip(GROUP_PREFIXES), ids_by_node={}, is_group=entry[0] in GROUP_PREFIXES)
        for entry in entries
    )
    for _key, account in sorted({account.samba_name.lower(): account for account in named}.items()):
        yield ListedAccount(account, tuple(index.shares_naming(account)), domain=state.domain)


_configured_accounts = cached_while_unchanged(_find_configured_accounts, key=account_inputs)


def _connected_domain_users(state: ShareState) -> list[str]:
    names = {session.user for session in state.sessions if session.user != _ANONYMOUS} if state.domain else ()
    return sorted(name for name in names if not any(node.user(name) for node in state.nodes))
