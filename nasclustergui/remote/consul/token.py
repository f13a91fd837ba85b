"""The ACL token that is sent with each request."""

import os
from collections.abc import Callable

from nasclustergui.core.i18n import _
from nasclustergui.core.secret import Secret
from nasclustergui.remote.consul.errors import ConsulError, token_hint

# Not CONSUL_HTTP_TOKEN, which may hold the token of another cluster.
TOKEN_VARIABLE = "NASCLUSTERGUI_CONSUL_TOKEN"


class TokenSource:
    """Provides a fixed token, or asks for one once Consul is known to have ACLs.

    Attributes:
        fixed_token: The token to use without asking, if any.
        ask: Returns the token from the keyring or the user, and caches its own answer.
        acls_enabled: None until an agent has been asked.
        last_token: What `get` returned last, for requests that must not prompt.
    """

    def __init__(self, fixed_token: Secret | None = None, ask: Callable[[], Secret | None] | None = None) -> None:
        self.fixed_token = fixed_token
        self.ask = ask
        self.acls_enabled: bool | None = None
        self.last_token = Secret("")

    def get(self, probe_acls: Callable[[], bool]) -> Secret:
        """Return the token, which is empty if none is needed or given."""
        self.last_token = normalize_token(self._find(probe_acls))
        return self.last_token

    def _find(self, probe_acls: Callable[[], bool]) -> Secret | None:
        if self.fixed_token or self.ask is None:
            return self.fixed_token
        if self.acls_enabled is None:
            self.acls_enabled = probe_acls()
        return self.ask() if self.acls_enabled else None


def environment_token() -> Secret:
    return Secret(os.environ.get(TOKEN_VARIABLE, "").strip())


def normalize_token(token: Secret | None) -> Secret:
    text = token.reveal().removeprefix("\ufeff").strip() if token else ""
    if not (text.isascii() and text.isprintable()):
        raise ConsulError(_("The ACL token contains invalid characters."), hint=token_hint(), login_failed=True)
    return Secret(text)
