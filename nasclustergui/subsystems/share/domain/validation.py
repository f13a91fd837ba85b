"""Check the input of the domain's plans. All raise InvalidInput."""

import re

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.subsystems.share.config.domain import is_active_directory_member
from nasclustergui.subsystems.share.model.domain import ComputerAccount, DomainLogin
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState

_LABEL = r"[A-Za-z0-9][A-Za-z0-9_-]{0,62}"
_MAX_NAME_LENGTH = 230  # Leaves room for the prefix of the SRV record.


def parse_realm(text: str) -> str:
    name = text.strip().removesuffix(".")
    if len(name) > _MAX_NAME_LENGTH or not re.fullmatch(rf"{_LABEL}(\.{_LABEL})+", name):
        raise InvalidInput(_("Enter the domain's DNS name, such as ad.example.com."), field="domain")
    return name.upper()


def check_login(login: DomainLogin) -> None:
    """Samba would take what follows a percent sign in the name for the password."""
    if not login.user or "%" in login.user or not login.user.isprintable():
        raise InvalidInput(_("Enter the name of a domain user, without a password."), field="user")
    if not login.password or "\n" in login.password:
        raise InvalidInput(_("Enter the password."), field="password")


def check_account(account: ComputerAccount) -> None:
    """The workgroup comes from the network and goes into smb.conf."""
    for name, pattern in ((account.name, _LABEL), (account.workgroup, r"\w[\w.&-]{0,14}")):
        if not re.fullmatch(pattern, name):
            raise InvalidInput(_("The NetBIOS name “{name}” cannot be used in a domain.").format(name=printable(name)))


def not_a_member_text() -> str:
    return _("The share nodes are not members of an Active Directory domain.")


def require_domain_member(state: ShareState) -> ShareNode:
    """Return the member that is most likely to reach the domain."""
    members = [node for node in state.nodes if is_active_directory_member(node)]
    if not members:
        raise InvalidInput(not_a_member_text())
    return min(members, key=lambda node: (not node.is_clustered, bool(node.fault_text), node.is_winbind_stopped))
