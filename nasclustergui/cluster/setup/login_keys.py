"""Plan steps that install the user's SSH key on the machines that needed a password.

They are shown, audited and exported as `ssh-keygen` and `ssh-copy-id`, but run inside the application and over its open
connections, so that the password is not asked for again.
"""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from nasclustergui.cluster.setup.login import SetupCredentials
from nasclustergui.core.check import Check
from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import LoginRefused
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.script import ssh_destination
from nasclustergui.execution.checks import BaseDriver, CheckTable
from nasclustergui.remote.node import run_checked
from nasclustergui.remote.ssh.identities import public_key
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.user_keys import choose_key_file, create_key, public_key_lines
from nasclustergui.session.session import Session

DRIVER = "login"
AUTHORIZE_SCRIPT = r"""set -e; umask 077; cd; mkdir -p .ssh; file=.ssh/authorized_keys; touch $file
[ -z "$(tail -c 1 $file)" ] || echo >> $file
for key do grep -v '^#' $file | grep -qF -- "$key" || echo "$key nasclustergui" >> $file; done
! command -v restorecon >/dev/null || restorecon -F .ssh $file
"""


def prepare_ssh_key_steps(session: Session, credentials: SetupCredentials) -> tuple[Step, ...]:
    """Return the steps that are needed after `log_in`, and register their driver. Call it in a worker thread."""
    driver = LoginKeyDriver(session, credentials)
    session.drivers.builtin[DRIVER] = driver
    hops = {name: session.nodes.route(name).target for name in session.nodes}
    files = {
        name: choose_key_file(hop)
        for name, hop in hops.items()
        if (hop.user, hop.host) in credentials.password_logins and hop.identity_files
    }
    missing = dict.fromkeys(file for file in files.values() if file and not file.exists())
    return (*map(driver.creation_step, missing), *(driver.installation_step(*item) for item in files.items()))


class LoginKeyDriver(BaseDriver):
    """Builds the key steps, and runs those that it has built."""

    runs_on_workstation = True
    check_table = CheckTable(__name__)

    def __init__(self, session: Session, credentials: SetupCredentials) -> None:
        self.session = session
        self.credentials = credentials
        self._actions: dict[Command, Callable[[Job], None]] = {}

    def creation_step(self, file: Path) -> Step:
        command = Command(("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(file)), needs_root=False)
        self._actions[command] = lambda _job: create_key(file)
        exists = KeyExists(str(file)).as_postcondition(_("The SSH key {file} exists").format(file=file), timeout=0)
        return Step(_("Create an SSH key without a passphrase"), "", command, DRIVER).with_postconditions(exists)

    def installation_step(self, node: str, file: Path | None) -> Step:
        *options, destination = ssh_destination(self.session.profile, node)
        arguments = ["-i", str(file)] if file else []
        for option, value in zip(options[::2], options[1::2], strict=True):
            if option == "-J":
                arguments += ["-o", f"ProxyJump={value}"]
            elif option != "-i":
                arguments += [option, value]
        command = Command(("ssh-copy-id", *arguments, destination), needs_root=False)
        self._actions[command] = partial(self._install, node, file)
        # Tried only once, since OpenSSH blocks an address after failed logins.
        accepted = KeyAccepted(node).as_postcondition(_("{node} accepts your SSH key").format(node=node), timeout=0)
        return Step(_("Install your SSH key on {node}").format(node=node), "", command, DRIVER).with_postconditions(
            accepted
        )

    def _install(self, node: str, file: Path | None, job: Job) -> None:
        keys = public_key_lines(self.session.nodes.route(node).target, file)
        run_checked(
            self.session.nodes[node], Command(("sh", "-c", AUTHORIZE_SCRIPT, "sh", *keys), needs_root=False), job
        )

    def run(self, node: str, command: Command, job: Job) -> Result:
        self._actions[command](job)
        return Result(0, stdout="")


@dataclass(frozen=True)
class KeyExists(Check[LoginKeyDriver], postcondition="key"):
    file: str

    def find_difference(self, driver: LoginKeyDriver, step: Step, job: Job) -> str:
        if public_key(Path(self.file)):
            return ""
        return _("The public key of {file} cannot be read.").format(file=self.file)


@dataclass(frozen=True)
class KeyAccepted(Check[LoginKeyDriver], postcondition="login"):
    node: str

    def find_difference(self, driver: LoginKeyDriver, step: Step, job: Job) -> str:
        hop = driver.session.nodes.route(self.node).target
        without_password = _KeyOnlyCredentials(driver.credentials.wrapped_credentials)
        without_password.machine_hosts.add(hop.host)
        nodes = SshNodes(driver.session.profile, without_password)
        try:
            nodes.connect_separately(self.node).drop()
        except LoginRefused as error:
            text = _("{error}. Check PubkeyAuthentication in sshd_config, and the permissions of the home directory.")
            return text.format(error=error)
        finally:
            nodes.close()
        driver.credentials.password_logins.discard((hop.user, hop.host))
        return ""


class _KeyOnlyCredentials(SetupCredentials):
    def password(self, user: str, host: str) -> Secret | None:
        return None if host in self.machine_hosts else self.wrapped_credentials.password(user, host)
