"""The `etcdctl` commands for membership, leadership and database maintenance."""

from collections.abc import Sequence
from functools import partial

from nasclustergui.core.command import DEFAULT_TIMEOUT, Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.etcd.commands import etcdctl, parse_id

# A new member's ID is not known at planning time, so it is looked up by its peer URL, which is unique. The URL is
# passed as $0.
_ID_BY_PEER_URL = '"$(etcdctl member list | grep -F ", $0, " | cut -d, -f1)"'
PROMOTE_BY_URL_SCRIPT = f"etcdctl member promote {_ID_BY_PEER_URL}"
REMOVE_BY_URL_SCRIPT = f"etcdctl member remove {_ID_BY_PEER_URL}"


def parse_member_id(text: str) -> int:
    """Parse a member ID such as "8e9e05c52164694d". Raises InvalidInput."""
    if value := parse_id(text, bits=64):
        return value
    raise InvalidInput(_("“{text}” is not a valid etcd member ID.").format(text=text))


def member_add(name: str, peer_urls: Sequence[str], *, learner: bool) -> Command:
    """Build the command that adds a member before it starts. etcd does not store the name until the member
    reports it.
    """
    flags = ("--learner",) if learner else ()
    return etcdctl("member", "add", name, f"--peer-urls={','.join(peer_urls)}", *flags)


# These take the member ID.
member_remove = partial(etcdctl, "member", "remove")
member_promote = partial(etcdctl, "member", "promote")
move_leader = partial(etcdctl, "move-leader")  # etcdctl finds the leader among its endpoints


def member_promote_by_url(peer_url: str) -> Command:
    """Build the command that promotes the learner with this peer URL, for plans that add the learner first."""
    return Command(("sh", "-c", PROMOTE_BY_URL_SCRIPT, peer_url), timeout=DEFAULT_TIMEOUT, needs_root=False)


def member_remove_by_url(peer_url: str) -> Command:
    """Build the command that removes the member with this peer URL, to undo adding it."""
    return Command(("sh", "-c", REMOVE_BY_URL_SCRIPT, peer_url), timeout=DEFAULT_TIMEOUT, needs_root=False)


_ENDPOINTS_VARIABLE = "ETCDCTL_ENDPOINTS="


def etcdctl_at(endpoint: str, *words: str) -> Command:
    """Build an `etcdctl` command for a single endpoint, without a timeout."""
    return Command(("env", f"{_ENDPOINTS_VARIABLE}{endpoint}", "etcdctl", *words), timeout=None, needs_root=False)


def endpoint_of(command: Command) -> str:
    """Return the endpoint of a command built by `etcdctl_at`, or ""."""
    return next(
        (word.removeprefix(_ENDPOINTS_VARIABLE) for word in command.argv if word.startswith(_ENDPOINTS_VARIABLE)), ""
    )


def compact(revision: int) -> Command:
    """Build the command that discards the history before a revision and waits until it is physically removed."""
    return etcdctl("compact", str(revision), "--physical=true", timeout=None)


def defrag(endpoint: str) -> Command:
    """Build the command that defragments one member. The member does not respond while it runs."""
    return etcdctl_at(endpoint, "defrag")


alarm_disarm = partial(etcdctl, "alarm", "disarm")  # disarms all alarms


def snapshot_save(endpoint: str, path: str) -> Command:
    """Build the command that saves one member's database to a file on this workstation."""
    return etcdctl_at(endpoint, "snapshot", "save", path)


snapshot_status = partial(etcdctl, "snapshot", "status", timeout=None)  # hash, revision, number of keys
