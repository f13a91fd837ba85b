"""The reboot reservation, with which the reboot check approves (GO) only one reboot at a time in the whole cluster.

It is a file under /run on every online node, so it needs no store and expires by each node's own uptime.
"""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

from nasclustergui.core.command import Command, check_result
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Nodes

RESERVATION_FILE = "/run/nasclustergui-reboot"  # one line: expiry as uptime, token, JSON
DEFAULT_RESERVATION_SECONDS = 900.0
MAX_RESERVATION_SECONDS = 86400.0
_EXIT_TAKEN = 75  # exit status of the script if another reservation exists

_LOCK_SCRIPT = r"""file=$1; exec 9>>"$file.lock" && flock -w 10 9 || exit 1
now=$(cut -d . -f 1 /proc/uptime); expires=0; token=
[ ! -f "$file" ] || read -r expires token _ < "$file"
"""
# Both follow _LOCK_SCRIPT. $2: the token to replace or delete; $3: seconds to expiry; $4: the new token; $5: the JSON.
_WRITE_SCRIPT = r"""[ "$expires" -gt "$now" ] 2>/dev/null && [ "$token" != "$2" ] && exit 75
printf '%s %s %s\n' "$((now + $3))" "$4" "$5" > "$file.new" && mv -f "$file.new" "$file"
"""
_DELETE_SCRIPT = """[ "$token" != "$2" ] || rm -f "$file"
"""


@dataclass(frozen=True)
class Reservation:
    """A reserved reboot. No other reboot gets a GO until its nodes have rebooted or it expires.

    Attributes:
        token: A unique id.
        boot_ids: Each node's boot id at the time of the GO.
        ttl: The seconds until it expires.
    """

    token: str
    user: str
    boot_ids: Mapping[str, str]
    ttl: float

    def all_nodes_rebooted(self, current_boot_ids: Mapping[str, str]) -> bool:
        """Return whether every reserved node is back with a new boot id.

        Ids are compared rather than names, because another profile may name the nodes differently.
        """
        running = set(current_boot_ids.values())
        if running & set(self.boot_ids.values()):
            return False
        return bool(self.boot_ids) and all(node in current_boot_ids for node in self.boot_ids)


def parse_reservation(line: str, uptime: float) -> Reservation | None:
    """Parse a reservation, or return None if it is absent or expired. One with unreadable details still counts."""
    expires, _space, rest = line.partition(" ")
    token, _space, details = rest.partition(" ")
    if not expires.isdecimal() or int(expires) <= uptime:
        return None
    try:
        data = json.loads(details)
        user = str(data["who"])
        boot_ids = {str(node): str(boot_id) for node, boot_id in data["boot_ids"].items()}
    except ValueError, KeyError, TypeError, AttributeError, RecursionError:
        user = _("someone")
        boot_ids = {}
    return Reservation(token, user, boot_ids, int(expires) - uptime)


def write_reservation(nodes: Nodes, reservation: Reservation, old_tokens_by_node: Mapping[str, str], job: Job) -> bool:
    """Write the reservation to the given nodes. Return False if someone else was first.

    `old_tokens_by_node` maps each node to the token of the fulfilled reservation that it holds, or "". All contenders
    must list the nodes in the same order, because the first node decides. Nothing is left behind on failure or when
    NasError is raised.
    """
    first, *others = old_tokens_by_node
    write = {name: partial(_write, nodes, name, reservation, token) for name, token in old_tokens_by_node.items()}
    reserved = False
    try:
        if write[first](job):
            answers = gather_outcomes({name: write[name] for name in others}, job)
            _raise_first_error(answers)
            reserved = all(answers.values())
    finally:
        if not reserved:
            _delete_everywhere(nodes, tuple(old_tokens_by_node), reservation.token, Job("release", unlisted=True))
    return reserved


def delete_reservation(nodes: Nodes, names: Sequence[str], token: str, job: Job) -> None:
    """Delete the reservation from the named nodes. Raises NasError."""
    _raise_first_error(_delete_everywhere(nodes, names, token, job))


def _delete_everywhere(nodes: Nodes, names: Sequence[str], token: str, job: Job) -> Mapping[str, object]:
    command = _locked_command(_DELETE_SCRIPT, token)

    def delete(name: str, inner: Job) -> None:
        check_result(name, command, nodes[name].run(command, inner))

    return gather_outcomes({name: partial(delete, name) for name in names}, job)


def _write(nodes: Nodes, name: str, reservation: Reservation, replaces: str, job: Job) -> bool:
    details = json.dumps({"who": reservation.user, "boot_ids": dict(reservation.boot_ids)})
    command = _locked_command(_WRITE_SCRIPT, replaces, str(max(1, round(reservation.ttl))), reservation.token, details)
    result = nodes[name].run(command, job)
    if result.status == _EXIT_TAKEN:
        return False
    check_result(name, command, result)
    return True


def _locked_command(script: str, *args: str) -> Command:
    return replace(shell(_LOCK_SCRIPT + script, RESERVATION_FILE, *args), include_in_recording=False)


def _raise_first_error(answers: Mapping[str, object]) -> None:
    for answer in answers.values():
        if isinstance(answer, NasError):
            raise answer
