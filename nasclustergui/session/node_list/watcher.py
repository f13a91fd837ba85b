"""Tell the status what this workstation has missed, without reading the node list at every scan."""

from collections.abc import Mapping

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.node_list.changes import find_changes
from nasclustergui.session.node_list.model import NodeList, agreed_list
from nasclustergui.session.node_list.read import read_copies


class NodeListWatcher:
    """Keeps the list until a scan for services reports other revisions."""

    def __init__(self, nodes: SshNodes) -> None:
        self._nodes = nodes
        self._revisions: Mapping[str, int] = {}
        self._node_list = NodeList()

    def describe_changes(self, profile: Profile, revisions: Mapping[str, int], job: Job) -> tuple[str, ...]:
        """Return a sentence for each change. `revisions` has that of each node that was just scanned, or 0."""
        if revisions != self._revisions:
            copies = read_copies(self._nodes, revisions, job)
            self._node_list = agreed_list([copy.node_list for copy in copies.values()])
            self._revisions = {name: revisions[name] for name in copies}
        try:
            return tuple(change.description for change in find_changes(self._nodes, profile, self._node_list))
        except NasError:  # A faulty SSH configuration is reported by the connections.
            return ()
