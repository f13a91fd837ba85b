"""Install Debian packages on a node, and verify that they are installed."""

from __future__ import annotations

from collections.abc import Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.machines.scripts import shell

# Shell function for scripts that install packages. It refreshes the package lists first, because a new machine has none
# and outdated ones refer to files that the mirror no longer has. A failed refresh is not fatal: other sources or apt's
# cache may be enough.
APT_INSTALL_FUNCTION = """apt_install() {
  DEBIAN_FRONTEND=noninteractive apt-get update -q -o Acquire::Retries=0 ||
    echo "apt-get update failed; trying the existing package lists" >&2
  DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends -o DPkg::Lock::Timeout=60 "$@"
}
"""
_ARE_INSTALLED = """for package; do
  [ "$(dpkg-query -W -f '${db:Status-Status}' "$package")" = installed ] || { echo "$package" >&2; exit 1; }
done"""


def install_packages(packages: Sequence[str]) -> Command:
    """Return the command that refreshes the package lists and installs the packages ("name" or "name=version")."""
    return shell(APT_INSTALL_FUNCTION + 'apt_install "$@"', *packages, timeout=900.0)


def packages_are_installed(packages: Sequence[str]) -> Postcondition:
    """Return the postcondition that the packages are installed and configured."""
    description = _("Installed: {packages}").format(packages=", ".join(packages))
    return command_succeeds(description, shell(_ARE_INSTALLED, *packages))
