"""Runs a remote command, such as a container's shell, in the terminal that the application was started from."""

import shlex
import subprocess
from collections.abc import Sequence

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.script import ssh_destination


def run_attached(profile: Profile, node: str, argv: Sequence[str], *, terminal: bool) -> int:
    """Run a command on the node with OpenSSH, attached to this process's input and output. Return its exit status."""
    arguments = ["ssh", "-t" if terminal else "-T", *ssh_destination(profile, node), "--", shlex.join(argv)]
    try:
        return subprocess.run(arguments, check=False).returncode
    except OSError as error:
        hint = _("Install the OpenSSH client, or open the shell in the window.")
        raise NasError(_("The program “ssh” cannot be started."), hint=hint, details=str(error)) from error
