"""Postconditions about the services on a node."""

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.machines.scripts import shell

START_TIMEOUT = 120.0  # seconds
# A bash script that requests the path $3 from the address $1 and port $2, and expects the text $4.
HTTP_GET_SCRIPT = r"""exec 3<>"/dev/tcp/$1/$2" && printf 'GET %s HTTP/1.0\r\n\r\n' "$3" >&3 && reply=$(cat <&3) &&
[[ $reply == HTTP/1.?\ 200*"$4"* ]] || { echo "$reply" | tail -n 1 >&2; exit 1; }"""


def unit_is_stopped(unit: str) -> Postcondition:
    """Require that the systemd unit is not running."""
    command = shell('! systemctl is-active -- "$1" >&2', unit)
    return command_succeeds(_("{unit} is stopped").format(unit=unit), command)


def unit_is_disabled(unit: str) -> Postcondition:
    """Require that the systemd unit is not enabled."""
    command = shell('! systemctl is-enabled -- "$1" | grep -x enabled >&2', unit)
    return command_succeeds(_("{unit} does not start at boot").format(unit=unit), command)


def unit_listens(unit: str, port: int) -> Postcondition:
    """Require that the unit's own process, and not another program, listens on the TCP port."""
    script = 'ss -Hltnp "sport = :$2" | grep -q "pid=$(systemctl show -p MainPID --value -- "$1"),"'
    description = _("{unit} is listening on port {port}").format(unit=unit, port=port)
    return command_succeeds(description, shell(script, unit, str(port)))


def http_responds(description: str, address: str, port: int, path: str, containing: str = "") -> Postcondition:
    argv = ("timeout", "10", "bash", "-c", HTTP_GET_SCRIPT, "get", address, str(port), path, containing)
    return command_succeeds(description, Command(argv, needs_root=False), timeout=START_TIMEOUT)
