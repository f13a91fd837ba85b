"""A node's Unix accounts, and the entries of Samba's password database."""

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.i18n import _


@dataclass(frozen=True)
class LocalUser:
    name: str
    uid: int
    gid: int
    has_shell: bool = False


@dataclass(frozen=True)
class LocalGroup:
    name: str
    gid: int
    members: tuple[str, ...] = ()


class LoginRefusal(StrEnum):
    """Why an enabled account cannot log in."""

    LOCKED = "locked"
    EXPIRED = "expired"
    PASSWORD_EXPIRED = "password-expired"

    @property
    def label(self) -> str:
        return {
            LoginRefusal.LOCKED: _("Locked out"),
            LoginRefusal.EXPIRED: _("Account expired"),
            LoginRefusal.PASSWORD_EXPIRED: _("Password expired"),
        }[self]


@dataclass(frozen=True)
class SambaAccount:
    """An entry of Samba's password database."""

    name: str
    is_disabled: bool = False
    sid: str = ""
    login_refusal: LoginRefusal | None = None
    full_name: str = ""

    @property
    def can_log_in(self) -> bool:
        return not self.is_disabled and self.login_refusal is None
