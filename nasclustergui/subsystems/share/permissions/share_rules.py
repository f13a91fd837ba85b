"""Apply the parameters of a share to one user."""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.config.parameters import USER_LISTS, parse_list
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.permissions import (
    AccessDecision,
    DomainAccountStatus,
    ShareLogin,
    UserIdentity,
)
from nasclustergui.subsystems.share.model.shares import SmbShare, parse_smb_bool

# Their effect depends on the client, on the time or on a program.
_UNEVALUATED = (
    "hosts allow",
    "hosts deny",
    "server smb encrypt",
    "max connections",
    "veto files",
    "dont descend",
    "preexec close",
    "root preexec close",
    "username map",
    "username map script",
)


@dataclass(frozen=True)
class ShareRules:
    share: SmbShare
    node: ShareNode
    user_name: str

    def value(self, parameter: str, default: str = "") -> str:
        return self.share.parameter_value(parameter, self.node.global_parameters.get(parameter, default))

    def setting(self, parameter: str) -> str:
        return f"{parameter} = {self.value(parameter)}"

    def lookup_arguments(self) -> tuple[str, ...]:
        """Return what the node must look up for a `ShareLogin`. Raises InvalidInput if that would not be enough."""
        if parse_smb_bool(self.value("guest only")):
            raise self._unsupported("guest only")
        if not {"readonly", "worm"}.isdisjoint(self.share.vfs_modules):
            raise self._unsupported("vfs objects")
        entries = (entry for parameter in USER_LISTS for entry in self._entries(parameter))
        forced = (self._expanded("force user"), self._expanded("force group").removeprefix("+"))
        return (self.share.name, self.user_name, *forced, *entries)

    def _entries(self, parameter: str) -> list[str]:
        """Samba splits a list before it substitutes variables, so a name with spaces stays one entry."""
        return [self._substituted(parameter, entry) for entry in parse_list(self.value(parameter))]

    def _expanded(self, parameter: str) -> str:
        return self._substituted(parameter, self.value(parameter))

    def _substituted(self, parameter: str, text: str) -> str:
        text = text.replace("%S", self.share.name).replace("%u", self.user_name)
        if "%" in text or text.lstrip("+").startswith("&"):
            raise self._unsupported(parameter)
        return text

    def _unsupported(self, parameter: str) -> InvalidInput:
        return InvalidInput(_("Access cannot be determined with “{setting}”.").format(setting=self.setting(parameter)))

    def listing_reason(self, parameter: str, login: ShareLogin, user: UserIdentity) -> str:
        """Return a sentence on the entry of a user list that names the user, or ""."""
        for entry in self._entries(parameter):
            if login.listed.get(entry) in user.trustees:
                return _("The share lists {name} in “{parameter}”.").format(name=entry, parameter=parameter)
        return ""

    def admission(self, login: ShareLogin, user: UserIdentity) -> AccessDecision:
        if refusal := next(self._refusals(login, user), ""):
            return AccessDecision(is_allowed=False, reason=refusal)
        reason = self.listing_reason("valid users", login, user) or _("The share admits all users.")
        return AccessDecision(is_allowed=True, reason=reason)

    def _refusals(self, login: ShareLogin, user: UserIdentity) -> Iterator[str]:
        if not user.can_log_in:
            yield _("{name} has no enabled SMB account.").format(name=user.name)
        if (local := self.node.samba_account(user.name)) and local.login_refusal:
            yield f"{local.login_refusal.label}."
        if reason := _domain_refusal(user):
            yield reason
        if not parse_smb_bool(self.value("available", "yes")):
            yield _("The share has “{setting}”.").format(setting=self.setting("available"))
        if reason := self.listing_reason("invalid users", login, user):
            yield reason
        if self.value("valid users") and not self.listing_reason("valid users", login, user):
            yield _("“{setting}” does not include the user.").format(setting=self.setting("valid users"))
        for parameter, account in (("force user", login.forced_user), ("force group", login.forced_group)):
            if self.value(parameter) and not account:
                yield _("“{setting}” names an unknown account.").format(setting=self.setting(parameter))

    def read_only_reason(self, login: ShareLogin, user: UserIdentity) -> str:
        if self.listing_reason("write list", login, user):
            return ""
        if parse_smb_bool(self.value("read only", "yes")):
            return _("The share has “{setting}”.").format(setting="read only = yes")
        return self.listing_reason("read list", login, user)

    def file_identity(self, login: ShareLogin, user: UserIdentity) -> UserIdentity:
        """Return as whom the user accesses the files."""
        identity = login.forced_user or user
        if self.value("force group").startswith("+"):  # It applies only to those who are members anyway.
            return identity
        return replace(identity, trustees=identity.trustees | login.forced_group)

    def notes(self, login: ShareLogin) -> Iterator[str]:
        entries = dict.fromkeys(entry for parameter in USER_LISTS for entry in self._entries(parameter))
        if unknown := [entry for entry in entries if entry not in login.listed]:
            text = _("These entries of the share's user lists cannot be looked up now, and were ignored: {names}.")
            yield text.format(names=", ".join(unknown))
        for parameter in filter(self.value, ("force user", "force group")):
            yield _("Files are accessed with “{setting}”.").format(setting=self.setting(parameter))
        if settings := [self.setting(parameter) for parameter in _UNEVALUATED if self.value(parameter)]:
            yield _("Not taken into account: {settings}.").format(settings="; ".join(settings))
        if parse_smb_bool(self.value("guest ok")):
            yield _("Anybody can also connect as a guest, with the rights of the guest account.")
        if login.user and login.user.domain_status is DomainAccountStatus.UNKNOWN:
            yield _("The account could not be read from a domain controller.")
            yield _("A domain user's groups may be those of the last login. The account's status is not checked.")
        elif login.user and login.user.domain_status:
            yield _("A client with an earlier Kerberos ticket keeps its earlier access until the ticket expires.")


def _domain_refusal(user: UserIdentity) -> str:
    texts = {
        DomainAccountStatus.DISABLED: _("The domain account {name} is disabled."),
        DomainAccountStatus.LOCKED: _("The domain account {name} is locked out."),
        DomainAccountStatus.EXPIRED: _("The domain account {name} has expired."),
        DomainAccountStatus.PASSWORD_EXPIRED: _("The password of the domain account {name} must be changed first."),
    }
    return texts.get(user.domain_status, "").format(name=user.name) if user.domain_status else ""
