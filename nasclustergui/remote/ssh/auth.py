"""SSH authentication with the agent, key files, a password or keyboard-interactive prompts."""

from collections.abc import Sequence

import paramiko

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import LoginRefused, Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.local.credentials import CredentialCache
from nasclustergui.remote.ssh.agent import SshAgent
from nasclustergui.remote.ssh.identities import Identities, Identity
from nasclustergui.remote.ssh.keys import KeyFiles, KeyProblem
from nasclustergui.remote.ssh.route import Hop
from nasclustergui.remote.ssh.transport import SshTransport

INTERACTIVE_TIMEOUT = 110.0  # Seconds to enter a one-time code; sshd's LoginGraceTime is 120 s.


class SecretRefused(LoginRefused):
    """A password or passphrase was wrong, or the agent refused to sign. Never retried automatically."""


class Authenticator:
    """Authenticates connections. Shared by all nodes, so that the user is prompted only once. Thread-safe."""

    def __init__(self, credentials: CredentialCache) -> None:
        self.credentials = credentials
        self.key_files = KeyFiles(credentials)

    def log_in(self, transport: SshTransport, node: str, hop: Hop) -> None:
        """Authenticate the connection. Raises LoginRefused, or Unreachable if the connection is lost."""
        attempt = _LoginAttempt(self, transport, node, hop)
        try:
            attempt.run()
        except paramiko.AuthenticationException as error:
            # A network or node failure, not a refusal.
            if not transport.is_active() and not transport.disconnect_message:
                raise Unreachable(node, _("the connection was lost during login"), details=str(error)) from error
            raise attempt.refusal_error(transport.disconnect_message or str(error)) from error
        except (paramiko.SSHException, EOFError, OSError) as error:
            raise Unreachable(node, _("the connection was lost during login"), details=str(error)) from error
        transport.user = hop.user


class _LoginAttempt:
    """One login attempt. Its methods return True on success or raise AuthenticationException."""

    def __init__(self, login: Authenticator, transport: SshTransport, node: str, hop: Hop) -> None:
        self.authenticator = login
        self.transport = transport
        self.node = node
        self.hop = hop
        # The methods that the server accepts; None until it has listed them.
        self.allowed_methods: Sequence[str] | None = None
        self.problems: list[KeyProblem] = []
        self.rejection_message = ""

    def run(self) -> None:
        if self._try_keys() and not self.allowed_methods:
            return
        if self.allowed_methods is None and self._try_none():
            return
        while self.allowed_methods and not self._try_password():
            pass
        if not self.transport.is_authenticated():
            raise paramiko.AuthenticationException("no method is left")

    def _update_methods(self, allowed: Sequence[str]) -> bool:
        """Store the methods that are still required, and return whether there are none."""
        self.allowed_methods = list(allowed)
        return not allowed

    def _try_keys(self) -> bool:
        agent = self._agent()
        try:
            return any(
                self._try_key(key) for key in Identities(self.hop, self.authenticator.key_files, agent, self.problems)
            )
        except paramiko.BadAuthenticationType as error:
            self.allowed_methods = error.allowed_types
            return False
        finally:
            if agent is not None:
                agent.close()

    def _agent(self) -> SshAgent | None:
        try:
            return SshAgent(self.hop.agent_socket) if self.hop.use_agent else None
        except KeyProblem as problem:
            self.problems.append(problem)
            return None

    def _try_key(self, key: Identity) -> bool:
        """Try a key.

        Return True if the server accepted it and needs no further key, although it may need another method.
        """
        try:
            remaining_methods = self.transport.auth_key(self.hop.user, key.blob, key.sign)
        except KeyProblem as problem:
            self.problems.append(problem)
            return False
        if remaining_methods is not None:
            self.allowed_methods = remaining_methods
        return remaining_methods is not None and "publickey" not in remaining_methods

    def _try_none(self) -> bool:
        """Try the "none" method, which lists the available methods or may even succeed."""
        try:
            return self._update_methods(self.transport.auth_none(self.hop.user))
        except paramiko.BadAuthenticationType as error:
            self.allowed_methods = error.allowed_types
            return False

    def _try_password(self) -> bool:
        allowed = self.allowed_methods or ()
        host = self.hop.host
        if "password" not in allowed and "keyboard-interactive" not in allowed:
            raise paramiko.AuthenticationException("no method is left")
        password = self.authenticator.credentials.get_or_prompt("password", self.hop.user, host)
        if not password:
            raise paramiko.AuthenticationException("no password")
        self.rejection_message = _("the password for {user} was rejected").format(user=self.hop.user)
        if "password" in allowed:
            remaining_methods = self.transport.auth_password(self.hop.user, password.reveal(), fallback=False)
        else:
            remaining_methods = self._interactive(password)
        self._forget_secret()
        self.rejection_message = ""
        return self._update_methods(remaining_methods)

    def _interactive(self, password: Secret) -> list[str]:
        """Answer keyboard-interactive prompts: the first hidden one with the password, others by asking the user."""
        sent = False

        def answer(_title: str, _instructions: str, fields: list[tuple[str, bool]]) -> list[str]:
            nonlocal sent
            texts = []
            for prompt, echo in fields:
                if not echo and not sent:
                    sent = True
                    texts.append(password.reveal())
                else:
                    response = self.authenticator.credentials.prompt_uncached(
                        self.hop.user, self.hop.host, prompt.strip()
                    )
                    texts.append(response.reveal() if response else "")
            return texts

        self.transport.auth_timeout = INTERACTIVE_TIMEOUT
        return self.transport.auth_interactive(self.hop.user, answer)

    def _forget_secret(self) -> None:
        handler = self.transport.auth_handler
        if handler is not None:
            handler.password = None

    def refusal_error(self, details: str) -> LoginRefused:
        self._forget_secret()
        user = self.hop.user
        host = self.hop.host
        if self.rejection_message:
            self.authenticator.credentials.forget_rejected("password", user, host)
            hint = _("Reconnect to enter it again. It is not retried automatically, to avoid locking the account.")
            return SecretRefused(self.node, self.rejection_message, hint=hint, details=details)
        problem = next(
            (problem for problem in self.problems if problem.secret_refused), next(iter(self.problems), None)
        )
        if problem is not None:
            kind = SecretRefused if problem.secret_refused else LoginRefused
            all_problems = "\n".join(str(problem) for problem in self.problems)
            return kind(self.node, str(problem), hint=problem.hint, details=f"{all_problems}\n{details}")
        if "Too many authentication failures" in details:
            message = _("{host} rejected the login of {user} after too many keys were tried")
            hint = _(
                "Set the correct key in the profile, or as IdentityFile in your ssh_config, so that it is tried first."
            )
        else:
            message = _("{host} rejected the login of {user}")
            hint = _("Add your public key to the node (ssh-copy-id {user}@{host}), or enter the password.")
            methods = ", ".join(self.allowed_methods or ()) or "—"
            details = _("{details}; the server offers: {methods}").format(details=details, methods=methods)
        values = {"host": host, "user": user}
        return LoginRefused(self.node, message.format(**values), hint=hint.format(**values), details=details)
