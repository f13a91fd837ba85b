"""Runs the steps `nasclustergui cluster node-list-step …`.

The list is computed when the step runs, since a removal can take days, and nodes may go offline meanwhile.
"""

import shlex
from base64 import b64decode
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Annotated, Protocol

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import LINES
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import Profile
from nasclustergui.execution.checks import BaseDriver, CheckTable
from nasclustergui.machines.files import NO_BACKUP, replace_file_command
from nasclustergui.remote.node import run_checked
from nasclustergui.remote.ssh.host_keys import HostKeys
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.node_list.model import (
    HOST_KEY_PATTERN,
    NODE_LIST_FILE,
    ListedNode,
    NodeEvent,
    NodeList,
    agreed_list,
    format_node_list,
    with_event,
    with_observed_nodes,
)
from nasclustergui.session.node_list.read import NodeListCopy, describe_node, read_copies

TRUST = "trust"  # Followed by a name in known_hosts and its keys.


class NodeListSession(Protocol):
    """The parts of a session that the driver needs."""

    profile: Profile
    nodes: SshNodes


class NodeListDriver(BaseDriver):
    runs_on_workstation = True
    check_table = CheckTable(__name__)

    def __init__(self, session: NodeListSession) -> None:
        self.session = session

    @property
    def accepted_keys(self) -> HostKeys:
        return HostKeys((), self.session.nodes.known_hosts_file)

    def run(self, node: str, command: Command, job: Job) -> Result:
        match command.argv[3:-1]:  # Between "nasclustergui cluster node-list-step" and "--yes".
            case (action, host, *keys) if action == TRUST:
                self._trust(host, keys)
            case words:
                self._record(words, job)
        return Result(0, stdout="")

    def _trust(self, host: str, keys: Sequence[str]) -> None:
        if not keys or len(host.split()) != 1 or not all(map(HOST_KEY_PATTERN.fullmatch, keys)):
            raise InvalidInput(_("“{command}” is not supported.").format(command=" ".join((host, *keys))))
        self.accepted_keys.replace_all(host, keys)
        self.session.nodes.retry_now()

    def read_members(self, words: Sequence[str], job: Job) -> tuple[dict[str, NodeListCopy], dict[str, ListedNode]]:
        """Read the copy and the entry of each node that responds, except one that the event removes."""
        nodes = self.session.nodes
        leaving = words[1:2] if words[0] in (NodeEvent.REMOVED, NodeEvent.REPLACED) else ()
        copies = read_copies(nodes, (name for name in nodes if name not in leaving), job)
        if not copies:
            raise NasError(_("The node list cannot be read on any node."))
        return copies, {name: describe_node(nodes, self.session.profile, name, copy) for name, copy in copies.items()}

    def _record(self, words: Sequence[str], job: Job) -> None:
        copies, observed = self.read_members(words, job)
        # New machines have no list yet, and could outvote the others.
        new_nodes = words[1:] if words[0] in (NodeEvent.ADDED, NodeEvent.REPLACED) else ()
        agreed = agreed_list([copy.node_list for name, copy in copies.items() if name not in new_nodes])
        entries = with_event(with_observed_nodes(agreed, observed), observed, self.session.profile, words).entries
        node_list = agreed if entries == agreed.entries else NodeList(agreed.revision + 1, entries)
        command = replace_file_command(
            NODE_LIST_FILE, format_node_list(node_list), mode="644", owner="root", backup_suffix=NO_BACKUP
        )
        write = replace(command, include_in_recording=False)
        outdated = (name for name, copy in copies.items() if copy.node_list != node_list)
        tasks = {name: partial(run_checked, self.session.nodes[name], write) for name in outdated}
        for name, result in gather_outcomes(tasks, job).items():
            if isinstance(result, NasError):
                job.add_notice(_("The node list was not written to {node}: {error}").format(node=name, error=result))


@dataclass(frozen=True)
class EventIsListed(Check[NodeListDriver], postcondition="listed"):
    """Recording the event once more would not change the list that the nodes agree on."""

    words: str

    def find_difference(self, driver: NodeListDriver, step: Step, job: Job) -> str:
        words = shlex.split(self.words)
        copies, observed = driver.read_members(words, job)
        node_list = agreed_list([copy.node_list for copy in copies.values()])
        if node_list.revision and with_event(node_list, observed, driver.session.profile, words) == node_list:
            return ""
        text = _("Most nodes do not have the change in {file}. Only root may have write access to it and its folder.")
        return text.format(file=NODE_LIST_FILE)


@dataclass(frozen=True)
class HostKeysAreKnown(Check[NodeListDriver], postcondition="keys_known"):
    host: str
    keys: Annotated[tuple[str, ...], LINES]

    def find_difference(self, driver: NodeListDriver, step: Step, job: Job) -> str:
        entries = (entry for entry in driver.accepted_keys.entries() if not entry.marker and entry.matches(self.host))
        if {entry.key for entry in entries} == {b64decode(key.partition(" ")[2]) for key in self.keys}:
            return ""
        return _("{file} has been changed in the meantime.").format(file=driver.accepted_keys.writable_file)
