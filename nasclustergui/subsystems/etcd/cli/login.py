"""The `--as` option, and password prompts for etcd users."""

from argparse import Namespace
from dataclasses import replace

from nasclustergui.console.terminal import ask_new_password, read_password_file
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.prompts import LoginPrompt, PromptKind
from nasclustergui.local.secret_store import StoreOrPromptCredentials


class ExplicitPasswordCredentials(StoreOrPromptCredentials):
    """Credentials that supply a given password for one etcd user and otherwise behave like the stored ones."""

    def __init__(self, user: str, password: Secret, fallback: StoreOrPromptCredentials) -> None:
        vars(self).update(vars(fallback))
        self._user = user
        self._password = password

    def etcd_password(self, user: str, cluster: str) -> Secret | None:
        return self._password if user == self._user else super().etcd_password(user, cluster)

    def forget_rejected(self, kind: str, *identity: str) -> None:
        """Discard a rejected password. The given one is not stored anywhere, so there is nothing to discard."""
        if (kind, identity[:1]) != ("etcd_password", (self._user,)):
            super().forget_rejected(kind, *identity)


def apply_as_option(
    profile: Profile, credentials: StoreOrPromptCredentials, options: Namespace
) -> tuple[Profile, StoreOrPromptCredentials]:
    """Apply `--as` to the profile and credentials. Raises InvalidInput if the password file is unreadable."""
    user = getattr(options, "as_user", "")
    file = getattr(options, "as_password_file", "")
    if not user:
        if file:
            raise InvalidInput(_("--as-password-file requires --as USER."), field="as-password-file")
        return profile, credentials
    if file:
        credentials = ExplicitPasswordCredentials(user, read_password_file(file), credentials)
    return replace(profile, etcd=replace(profile.etcd, user=user)), credentials


def read_new_password(user: str, file: str) -> Secret:
    """Read a new password from the file, or prompt twice.

    Raises InvalidInput if that is impossible or the entries differ.
    """
    prompt = LoginPrompt(PromptKind.ETCD_PASSWORD, _("New password for etcd user {user}").format(user=user), user)
    refusal = _("Cannot prompt for the password of the etcd user {user}.").format(user=user)
    return read_password_file(file) if file else ask_new_password(prompt, refusal)
