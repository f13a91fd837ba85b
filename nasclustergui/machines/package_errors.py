"""Name the cause of a failed package installation. The patterns for dnf are not tested against its real output."""

import re
from dataclasses import dataclass

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed
from nasclustergui.core.i18n import N_, _


@dataclass(frozen=True)
class _Cause:
    """A pattern in the output, whose named groups fill in the message."""

    pattern: str
    message: str
    hint: str


_WAIT_FOR_LOCK = N_("Wait until the process has finished, then try again. Do not delete the lock file.")
# The first match wins. A full disk, a wrong clock and an unreachable mirror all make packages look missing, while a
# failed refresh is irrelevant once dpkg has started.
_CAUSES = (
    _Cause(
        r"(?:It is held by process|locked by .+ process with pid) (?P<process>\d+(?: \(.*?\))?)",
        N_("The package manager is locked by process {process}."),
        _WAIT_FOR_LOCK,
    ),
    _Cause(
        r"Could not get lock|locked by another process",
        N_("The package manager is locked by another process."),
        _WAIT_FOR_LOCK,
    ),
    _Cause(
        r"/boot needs (?P<needed>\d+) MiB and has (?P<free>\d+) MiB",
        N_("The new kernel needs about {needed} MiB in /boot, but only {free} MiB is free."),
        N_("Remove old kernels (see apt autoremove), then try again."),
    ),
    _Cause(
        r"The upgrade would remove: (?P<packages>.+)",
        N_("The upgrade would remove packages: {packages}."),
        N_("Packages are never removed automatically. Review “apt full-upgrade” on the node."),
    ),
    _Cause(
        r"No space left on device|enough free space|[Mm]ore space needed",
        N_("The disk is too full to install packages."),
        N_("Free some space in /, /boot, /usr and /var (see df -h), then try again."),
    ),
    _Cause(
        r"dpkg: error processing (?:package|archive) (?P<package>\S+)",
        N_("The package {package} could not be set up."),
        N_("The details show the output of the package installation. Fix the error, then try again."),
    ),
    _Cause(
        r"remove is disabled|[Uu]nmet dependencies",
        N_("The packages conflict with installed ones, or need others that are not available."),
        N_("The details list the affected packages. Installed packages are never removed automatically."),
    ),
    _Cause(
        r"not valid yet|not yet valid|Not live until",
        N_("The clock is behind, so the package lists are not valid yet."),
        N_("Set the node's clock (see timedatectl), then try again."),
    ),
    _Cause(
        r"Release file for \S+ is expired|expired certificate|certificate has expired",
        N_("The package source appears to have expired: the clock is ahead, or the mirror is out of date."),
        N_("Check the node's clock (see timedatectl) and its package sources, then try again."),
    ),
    _Cause(
        r"(?:Failed to fetch|Curl error .* for) \w+://(?:[^/\s]*@)?(?P<mirror>[^/\s]+)",
        N_("Packages cannot be downloaded from the mirror {mirror}."),
        N_("Check the node's network, name resolution, proxy and package sources, then try again."),
    ),
    _Cause(
        r"(?:Unable to locate package |E: Package '|E: Version '.*' for '|No match for argument: )(?P<package>[^\s']+)",
        N_("The package {package} is not available from the node's package sources."),
        N_("Add a package source that has it in the required version, then try again."),
    ),
    _Cause(
        r"(?:dnf|apt-get): (?:command )?not found",
        N_("The node's package manager is not supported."),
        N_("Install the packages by hand, then try again."),
    ),
)


def package_error(node: str, command: Command, result: Result) -> CommandFailed:
    """Return the error for a failed package command, with its cause and a remedy if the output reveals them."""
    message = ""
    hint = ""
    for cause in _CAUSES:
        if match := re.search(cause.pattern, result.stderr):
            message = _(cause.message).format(**match.groupdict())
            hint = _(cause.hint)
            break
    return CommandFailed(node, str(command), result.status, result.stderr, message=message, hint=hint)
