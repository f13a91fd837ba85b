"""The first login to new machines: host keys, one password for all of them, and root access. Changes no machine."""

from collections.abc import Callable, Mapping
from typing import Any

from nasclustergui.cluster.setup.description import ClusterDescription, MachineDescription
from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import HostKeyUnknown, LoginRefused, NasError, NodeError, SudoRefused
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.prompts import PromptKind
from nasclustergui.core.threads import Deadline
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.secret_store import SecretStore, keyring_entry_name
from nasclustergui.remote.node import run_checked
from nasclustergui.remote.ssh.host_keys import fingerprint
from nasclustergui.remote.ssh.nodes import SshNodes

ConfirmHostKey = Callable[[HostKeyUnknown], bool]
_ROOT_ACCESS = Command(("true",))


class SetupCredentials(Credentials):
    """Asks for a user's password once, and tries it once on each machine and for sudo. Jump hosts never receive it.

    Attributes:
        wrapped_credentials: The source of all secrets.
        machine_hosts: The hosts that share the password.
        password_logins: The (user, host) pairs that accepted no key.
    """

    def __init__(self, inner: Credentials | None = None) -> None:
        self.wrapped_credentials = inner or Credentials()
        self.machine_hosts: set[str] = set()
        self.password_logins: set[tuple[str, str]] = set()
        self._latest: dict[str, Secret | None] = {}  # By user. None if the prompt was dismissed.
        self._offered: dict[tuple[str, ...], Secret | None] = {}
        self._rejected: dict[tuple[str, ...], list[Secret | None]] = {}

    def __getattr__(self, name: str) -> Any:
        """Pass on the further prompts of `wrapped_credentials`, such as for the etcd password."""
        return getattr(self.wrapped_credentials, name)

    def passphrase(self, key_path: str) -> Secret | None:
        return self.wrapped_credentials.passphrase(key_path)

    def ca_passphrase(self, key_path: str) -> Secret | None:
        return self.wrapped_credentials.ca_passphrase(key_path)

    def new_ca_passphrase(self, key_path: str, min_length: int) -> Secret | None:
        return self.wrapped_credentials.new_ca_passphrase(key_path, min_length)

    def answer(self, user: str, host: str, prompt: str) -> Secret | None:
        return self.wrapped_credentials.answer(user, host, prompt)

    def password(self, user: str, host: str) -> Secret | None:
        if host not in self.machine_hosts:
            return self.wrapped_credentials.password(user, host)
        self.password_logins.add((user, host))
        return self._shared_password(("password", user, host), self.wrapped_credentials.password)

    def sudo_password(self, user: str, host: str) -> Secret | None:
        return self._shared_password(("sudo_password", user, host), self.wrapped_credentials.sudo_password)

    def _shared_password(
        self, question: tuple[str, str, str], ask: Callable[[str, str], Secret | None]
    ) -> Secret | None:
        _kind, user, host = question
        known = (self._offered.get(question), self._offered.get(("password", user, host)), self._latest.get(user))
        rejected = self._rejected.get(question, ())
        password = next((secret for secret in known if secret and not any(secret is old for old in rejected)), None)
        was_dismissed = user in self._latest and self._latest[user] is None
        if password is None and not was_dismissed:
            password = self._latest[user] = ask(user, host)
        self._offered[question] = password
        return password

    def forget_rejected(self, kind: str, *subject: str) -> None:
        question = (kind, *subject)
        self._rejected.setdefault(question, []).append(self._offered.pop(question, None))
        self.wrapped_credentials.forget_rejected(kind, *subject)

    def forget_dismissed(self) -> None:
        """Allow a dismissed password prompt to be shown again."""
        self._latest = {user: secret for user, secret in self._latest.items() if secret is not None}

    def share_sudo_passwords(self, store: SecretStore) -> None:
        """Keep the accepted sudo passwords in memory, so that the new cluster opens without another prompt."""
        for (kind, *identity), password in self._offered.items():
            if kind == PromptKind.SUDO_PASSWORD and password is not None:
                store.put(keyring_entry_name(PromptKind.SUDO_PASSWORD, *identity), password, remember=False)

    def rejection_count(self, *hosts: str) -> int:
        return sum(len(secrets) for question, secrets in list(self._rejected.items()) if question[-1] in hosts)


def log_in(
    description: ClusterDescription,
    nodes: SshNodes,
    credentials: SetupCredentials,
    job: Job,
    confirm_host_key: ConfirmHostKey | None = None,
) -> dict[str, NasError]:
    """Log in to all machines and test root access. Return the error of each machine where that failed.

    A rejected password is asked for once more, but no more than that, since OpenSSH blocks repeated failures.
    """
    credentials.forget_dismissed()
    attempts = {machine.name: _MachineLogin(machine, nodes, credentials) for machine in description.machines}
    results = gather_outcomes({name: attempt.run for name, attempt in attempts.items()}, job)
    host_keys = _HostKeyDecisions(description, nodes, confirm_host_key)
    while accepted := host_keys.accept_unknown(results):
        results |= gather_outcomes({name: attempts[name].run for name in accepted}, job)
    for name, attempt in attempts.items():
        if results[name] is not None and attempt.password_was_rejected:
            results |= gather_outcomes({name: attempt.run}, job)
    return {name: error for name, error in results.items() if error is not None}


class _MachineLogin:
    def __init__(self, machine: MachineDescription, nodes: SshNodes, credentials: SetupCredentials) -> None:
        self._machine = machine
        self._nodes = nodes
        self._credentials = credentials
        self.password_was_rejected = False

    def run(self, job: Job) -> None:
        """Raises NasError unless the machine can be used as root."""
        hop = self._nodes.route(self._machine.name).target
        self._credentials.machine_hosts.add(hop.host)
        rejections = self._credentials.rejection_count(hop.host, self._machine.host)
        try:
            self._connect(job)
        except (LoginRefused, SudoRefused) as error:
            self.password_was_rejected = self._credentials.rejection_count(hop.host, self._machine.host) > rejections
            if self.password_was_rejected and hop.user == "root":
                advice = _(
                    "By default, Debian and Ubuntu do not let root log in with a password. Use a user who may run sudo."
                )
                error.hint = join_sentences(_("Check the password."), advice)
            elif isinstance(error, SudoRefused) and error.details and not self.password_was_rejected:
                # Debian's installer leaves sudo out if root is given a password.
                advice = _("As root on the machine, install sudo and add {user} to the group sudo (or wheel).")
                error.hint = join_sentences(error.hint, advice.format(user=hop.user))
            raise

    def _connect(self, job: Job) -> None:
        node = self._nodes[self._machine.name]
        self._nodes.retry_now(node.name)
        try:
            with Deadline(None, job) as deadline:  # No timeout, since the user may be typing a password.
                transport = node.link.wait_for_transport(deadline)
        except HostKeyUnknown as error:
            if not error.jump_host:
                self._check_fingerprint(error.fingerprint, error.key_type)
            raise
        key = transport.get_remote_server_key()
        self._check_fingerprint(fingerprint(key.asbytes()), key.get_name())
        run_checked(node, _ROOT_ACCESS, job)

    def _check_fingerprint(self, presented: str, key_type: str) -> None:
        if self._machine.fingerprint not in ("", presented):
            message = _("the host key is {fingerprint}, not the one in the cluster description").format(
                fingerprint=presented
            )
            hint = _("Check the address, and compare the fingerprint of the {type} key on the machine's own console.")
            raise NodeError(self._machine.name, message, hint=hint.format(type=key_type))


class _HostKeyDecisions:
    """Accepts the host keys that the description names or the user confirms. A shared jump host is asked about once."""

    def __init__(self, description: ClusterDescription, nodes: SshNodes, confirm: ConfirmHostKey | None) -> None:
        self._description = description
        self._nodes = nodes
        self._confirm = confirm
        self._decided_hosts: set[str] = set()

    def accept_unknown(self, results: Mapping[str, NasError | None]) -> list[str]:
        """Decide on the new unknown keys, and return the machines that can be tried again."""
        errors = [error for error in results.values() if isinstance(error, HostKeyUnknown)]
        undecided = {error.host: error for error in errors if error.host not in self._decided_hosts}
        self._decided_hosts.update(undecided)
        accepted = {host for host, error in undecided.items() if self._accept(error)}
        return [error.node for error in errors if error.host in accepted]

    def _accept(self, error: HostKeyUnknown) -> bool:
        is_described = not error.jump_host and error.fingerprint == self._description.machine(error.node).fingerprint
        if is_described or (self._confirm is not None and self._confirm(error)):
            self._nodes.store_host_key(error)
            return True
        hint = _(
            "Compare {fingerprint} with the fingerprint shown on the machine's own console. "
            "Then confirm it, or add it to the cluster description."
        )
        error.hint = hint.format(fingerprint=error.fingerprint)
        return False
