"""The steps that put a metadata server on a node."""

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.ceph.setup.steps import daemon_step

PACKAGE = "ceph-mds"
_JOIN_TIMEOUT = 120.0
_HAS_JOINED = """ceph daemon "$1" status | grep -q '"state": "up:'"""


def metadata_server_name(hostname: str) -> str:
    """Return the name for a host's new metadata server. Ceph refuses one that starts with a digit."""
    return f"mds-{hostname}" if hostname[:1].isdigit() else hostname


def metadata_server_steps(node: str, name: str, *, is_installed: bool = False) -> tuple[Step, ...]:
    """Return the steps that install, create and start mds.NAME. They are safe to repeat, and reuse an existing key.

    The node needs ceph.conf and the admin keyring. The server listens in the port range of the OSDs.
    """
    description = _("mds.{name} has joined the cluster").format(name=name)
    has_joined = command_succeeds(description, shell(_HAS_JOINED, f"mds.{name}"), timeout=_JOIN_TIMEOUT)
    start = daemon_step(node, name, "mds", _("Create and start the metadata server")).with_postconditions(has_joined)
    return (start,) if is_installed else (install_step(node, [PACKAGE]), start)
