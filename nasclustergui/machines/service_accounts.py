"""The account of a service whose package creates none."""

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.machines.scripts import shell

_CREATE = """getent group "$2" >/dev/null || groupadd --system "$2" || exit
getent passwd "$1" >/dev/null || useradd --system --gid "$2" --home-dir "$3" --shell /bin/false "$1" """
_OWN_DIRECTORY = 'install -d -m 700 -- "$3" && chown -R -- "$1:$2" "$3"'


def create_account_step(node: str, user: str, *, group: str, home: str) -> Step:
    title = _("Create the account {name} if it is missing").format(name=user)
    return Step(title, node, shell(_CREATE, user, group, home), driver="nodes")


def own_directory_command(user: str, *, group: str, directory: str) -> Command:
    """Create a private directory. One that has survived belongs to the account's former ID."""
    return shell(_OWN_DIRECTORY, user, group, directory)
