"""Postconditions of the steps that set up or remove log collection."""

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition, command_succeeds


def tcp_connect_postcondition(address: str, port: int) -> Postcondition:
    """Require that the node can open a TCP connection, which proves the address and the firewall rules."""
    words = ("timeout", "5", "bash", "-c", 'exec 3<> "/dev/tcp/$1/$2"', "connect", address, str(port))
    description = _("The node can reach port {port} of {address}").format(port=port, address=address)
    return command_succeeds(description, Command(words, needs_root=False))
