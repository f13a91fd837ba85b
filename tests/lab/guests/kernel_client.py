"""A guest as a workstation: an ordinary user works on a share that Linux's own SMB or NFS client has mounted."""

import shlex
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.inside import node_command
from tests.lab.program import PROGRAM
from tests.lab.roots import NodeOS
from tests.lab.services.shares import SHARE, SMB_PASSWORD, SMB_USER, VOLUME
from tests.lab.smb_cluster import SETUP, run_app

MOUNT_POINT = "/mnt"  # As in the printed commands
USER_ID = 1500  # Also of the user's group. The nodes know neither.
TIMEOUT = 600
_AS_USER = ("setpriv", f"--reuid={USER_ID}", f"--regid={USER_ID}", "--init-groups", "--reset-env")
_ADD_USER = f"""id {SMB_USER} || useradd --create-home --uid {USER_ID} {SMB_USER}
echo 'Defaults env_keep += PASSWD' > /etc/sudoers.d/mount"""
_END_OF_OUTPUT = "@end\n"

UserShell = Callable[[str], str]


def set_up_shares(lab: Lab) -> None:
    """Let the application create an SMB share and the exports "nfs3" and "nfs4", with its defaults."""
    if lab.spec.os == NodeOS.DEBIAN13:
        add_backports(lab)
    run_app(lab, *SETUP, "--yes")
    add_user = ("share", "user", "create", SMB_USER, "--password-file=/dev/stdin", "--yes")
    lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), *add_user, text=f"{SMB_PASSWORD}\n", timeout=TIMEOUT)
    run_app(lab, "share", "create", SHARE, VOLUME, "--yes")
    run_app(lab, "share", "nfs", "setup", "--yes")
    for version in (3, 4):
        settings = (f"--volume={VOLUME}", f"--directory=nfs{version}", "--rw=10.77.0.0/24", f"--versions={version}")
        run_app(lab, "share", "nfs", "create", f"nfs{version}", *settings, "--accept-lost-updates", "--yes")


def printed_smb_command(lab: Lab, share: str) -> str:
    return _text_after("Linux:", run_app(lab, "share", "show", share))


def printed_nfs_command(lab: Lab, export: str) -> str:
    return _text_after("Mount command", run_app(lab, "share", "nfs", "show", export))


def _text_after(label: str, output: str) -> str:
    (line,) = (line for line in output.splitlines() if line.startswith(label))
    return line.removeprefix(label).strip()


class KernelClient:
    """Guest `n`, with an account for the lab's SMB user."""

    def __init__(self, lab: Lab, n: int) -> None:
        self._lab = lab
        self._n = n
        lab.sh(n, _ADD_USER, timeout=TIMEOUT)

    def mount(self, command: str) -> None:
        """Run a mount command unchanged. mount.cifs takes the password from PASSWD instead of asking for it."""
        environment = (f"USER={SMB_USER}", f"PASSWD={SMB_PASSWORD}")
        self._lab.exec(self._n, "env", *environment, "sh", "-c", command, timeout=TIMEOUT)

    @contextmanager
    def mounted(self, command: str) -> Iterator[None]:
        self.mount(command)
        try:
            yield
        finally:
            self._lab.exec(self._n, "umount", MOUNT_POINT, timeout=TIMEOUT)

    def run(self, script: str, directory: str = MOUNT_POINT) -> str:
        """Run a script as the user, and return its output. Raises LabError."""
        argv = (*_AS_USER, "sh", "-ec", f"cd {directory}\n{script}")
        return self._lab.exec(self._n, *argv, timeout=TIMEOUT).stdout

    @contextmanager
    def shell(self) -> Iterator[UserShell]:
        """Keep the user's shell open, so that clients can take turns within milliseconds despite the emulation.

        The function that it yields runs a command and returns its output, including error messages.
        """
        shell = ("timeout", "--signal=KILL", str(TIMEOUT), *_AS_USER, "env", f"--chdir={MOUNT_POINT}", "sh")
        argv = node_command(self._lab.spec, self._n, shell)
        with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:

            def run(command: str) -> str:
                assert process.stdout
                print(f"eval {shlex.quote(command)} 2>&1; echo {_END_OF_OUTPUT}", file=process.stdin, flush=True)
                output = ""
                while not output.endswith(_END_OF_OUTPUT):
                    line = process.stdout.readline()
                    assert line, f"the shell ended during “{command}”: {output}"
                    output += line
                return output.removesuffix(_END_OF_OUTPUT).strip()

            yield run
