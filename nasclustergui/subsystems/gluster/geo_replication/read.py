"""Read geo-replication sessions, their settings, and whether the nodes meet the prerequisites."""

import random
import re
from collections.abc import Mapping

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput, LockBusy, NasError, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.commands import gluster
from nasclustergui.subsystems.gluster.commands.document import Element
from nasclustergui.subsystems.gluster.commands.response import (
    GlusterResponse,
    raise_if_glusterd_down,
    rejection_error,
    translate_parse_errors,
    xml_or_raise,
)
from nasclustergui.subsystems.gluster.commands.values import find_all, optional_text, required_text
from nasclustergui.subsystems.gluster.geo_replication.model import (
    GeoPrerequisites,
    GeoSession,
    GeoWorker,
    SecondaryVolume,
    WorkerStatus,
    parse_target,
)
from nasclustergui.subsystems.gluster.model import GlusterState, PeerState
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel

CHANGE_TIMEOUT = 120  # seconds; creating a session was measured at 6 to 16 s
MAX_ATTEMPTS = 4
STATUS_TIMEOUT = 30  # seconds; queries gsyncd on every node, which takes 1 to 2 s on small ones
NOT_INSTALLED_PATTERN = re.compile(r"unrecognized (?:word|command): geo-replication")
# Up to release 9, the two sides of a session are called master and slave.
LEGACY_NAMES = {"primary": "master", "secondary": "slave"}
TABLE_HEADER = re.compile(r"^(PRIMARY|MASTER) NODE\b", re.MULTILINE)
NO_SESSION = re.compile(r"No active geo-replication sessions")


def session_command(volume: str, target: SecondaryVolume, *subcommand: str) -> Command:
    """Build a command that changes a session, with a subcommand such as "create", "push-pem" or "start"."""
    return gluster(
        "volume", "geo-replication", volume, str(target), *subcommand, timeout=CHANGE_TIMEOUT, locks_glusterd=True
    )


def status_command(volume: str, xml: bool = True) -> Command:
    """Build the command that lists all sessions of a volume.

    The XML includes the counters of `status detail`; see `parse_sessions`. If there is no session, the XML looks like a
    failure and only the plain text distinguishes the two; see `parse_no_sessions`.
    """
    return gluster("volume", "geo-replication", volume, "status", timeout=STATUS_TIMEOUT, locks_glusterd=True, xml=xml)


def parse_sessions(response: GlusterResponse) -> tuple[GeoSession, ...] | None:
    """Parse the XML status. Return None if it is unclear whether there is no session or the command failed."""
    _require_installed(response)
    if response.result.status and not response.result.stdout.lstrip().startswith("<"):
        return None
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        try:
            volumes = find_all(root, "geoRep/volume")
            return tuple(
                _parse_session(required_text(volume, "name"), session)
                for volume in volumes
                for session in volume.findall("sessions/session")
            )
        except InvalidInput as error:
            raise ValueError(str(error)) from error


def parse_no_sessions(response: GlusterResponse) -> bool:
    """Return whether the plain text status says that there are no sessions.

    There may be sessions after all, because the XML command fails in the same way while the lock is held elsewhere.
    Raises CommandFailed with the reason for any other failure.
    """
    _require_installed(response)
    if NO_SESSION.search(response.result.stdout + response.result.stderr):
        return True
    if response.result.status == 0 and TABLE_HEADER.search(response.result.stdout):
        return False
    raise rejection_error(response)


def parse_config(response: GlusterResponse) -> dict[str, str]:
    _require_installed(response)
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        return {entry.tag: (entry.text or "").strip() for entry in find_all(root, "geoRep/config/*")}


def _require_installed(response: GlusterResponse) -> None:
    """Raise GsyncdNotInstalled if gsyncd is missing, in which case the CLI does not recognize the subcommand."""
    raise_if_glusterd_down(response)
    if NOT_INSTALLED_PATTERN.search(response.result.stdout + response.result.stderr):
        text = _("{node}: geo-replication is not installed").format(node=response.node)
        hint = _("The gsyncd daemon is missing. Install the package glusterfs-geo-replication on all nodes.")
        error = GsyncdNotInstalled(text, hint=hint, details=response.result.stdout)
        raise error.with_missing_packages("glusterfs-geo-replication")


class GsyncdNotInstalled(NasError):
    """gsyncd is not installed on the node."""


def _parse_session(volume: str, session: Element) -> GeoSession:
    pairs = session.findall("pair")
    if not pairs:
        raise ValueError(_("a session has no bricks"))
    target = parse_target(required_text(pairs[0], _element_name(pairs[0], "secondary")))
    user = optional_text(pairs[0], _element_name(pairs[0], "secondary_user")) or target.user
    return GeoSession(volume, SecondaryVolume(target.host, target.volume, user), tuple(map(_parse_worker, pairs)))


def _parse_worker(pair: Element) -> GeoWorker:
    raw_status = required_text(pair, "status")
    return GeoWorker(
        node=required_text(pair, _element_name(pair, "primary_node")),
        brick=required_text(pair, _element_name(pair, "primary_brick")),
        status=next((candidate for candidate in WorkerStatus if candidate.value == raw_status), WorkerStatus.UNKNOWN),
        crawl=_optional_text(pair, "crawl_status"),
        last_synced=_optional_text(pair, "last_synced"),
        pending_entry_ops=_optional_count(pair, "entry"),
        pending_data_ops=_optional_count(pair, "data"),
        pending_meta_ops=_optional_count(pair, "meta"),
        failures=_optional_count(pair, "failures"),
        raw_status=raw_status,
    )


def _element_name(pair: Element, name: str) -> str:
    """Return the element name that this gluster version uses."""
    side, separator, rest = name.partition("_")
    old = LEGACY_NAMES[side] + separator + rest
    return name if pair.find(name) is not None or pair.find(old) is None else old


def _optional_text(pair: Element, name: str) -> str:
    value = optional_text(pair, name)
    return "" if value == "N/A" else value


def _optional_count(pair: Element, name: str) -> int | None:
    value = _optional_text(pair, name)
    return int(value) if value.isdigit() else None


PREREQUISITES_SCRIPT = load_script("gluster", "geo_prerequisites.sh")


def read_sessions(pool: Pool, volume: str, job: Job) -> tuple[GeoSession, ...]:
    """Read all sessions of a volume, with their counters.

    Raises GsyncdNotInstalled, LockBusy if gluster repeatedly fails to list them, or the same errors as `Pool.query`.
    """
    for attempt in range(MAX_ATTEMPTS):
        sessions = pool.query(status_command(volume), parse_sessions, job)
        if sessions is not None:
            return sessions
        if pool.query(status_command(volume, xml=False), parse_no_sessions, job):
            return ()
        job.sleep(0.5 * 2**attempt * random.uniform(0.5, 1.5))
    raise LockBusy(
        "gluster",
        str(status_command(volume)),
        status=2,
        stderr="",
        message=_("the sessions of the volume could not be listed"),
    )


def read_config(pool: Pool, session: GeoSession, job: Job) -> Mapping[str, str]:
    words = ("volume", "geo-replication", session.volume, str(session.target), "config")
    return pool.query(gluster(*words, timeout=STATUS_TIMEOUT, locks_glusterd=True), parse_config, job)


def read_prerequisites(
    pool: Pool, target: SecondaryVolume, state: GlusterState, job: Job
) -> tuple[GeoPrerequisites, ...]:
    """Check the prerequisites on all connected nodes in parallel. A node that cannot be queried fails all of them."""
    nodes = [peer.node for peer in state.peers if peer.node and peer.state is PeerState.CONNECTED]
    command = shell(PREREQUISITES_SCRIPT, f"{target.user}@{target.host}", timeout=20.0)
    results, errors = query_in_parallel(nodes, lambda node: pool.query_node(node, command, parse_prerequisites, job))
    return tuple(
        results.get(node)
        or GeoPrerequisites(node=node, has_gsyncd=False, has_rsync=False, can_log_in=False, login_error=errors[node])
        for node in nodes
    )


def parse_prerequisites(response: GlusterResponse) -> GeoPrerequisites:
    first, _newline, ssh_output = response.result.stdout.partition("\n")
    columns = first.split(maxsplit=3)
    flags = columns[:3]
    if len(flags) != 3 or not set(flags) <= {"yes", "no"}:
        text = _("{node}: cannot parse the response").format(node=response.node)
        raise UnexpectedOutput(text, details=response.result.stdout)
    gsyncd, rsync, login = (word == "yes" for word in flags)
    lines = [line for line in ssh_output.splitlines() if line.strip() and "Permanently added" not in line]
    login_error = lines[-1].strip() if lines and not login else ""
    return GeoPrerequisites(
        node=response.node,
        has_gsyncd=gsyncd,
        has_rsync=rsync,
        can_log_in=login,
        login_error=login_error,
        gsyncd_error="".join(columns[3:]).strip(),
    )
