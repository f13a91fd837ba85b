"""A cluster of in-process SSH servers on loopback addresses, whose nodes list each other as GlusterFS peers."""

import pytest

from nasclustergui.cluster.discovery import crawl
from nasclustergui.cluster.discovery.crawl import DiscoveredMachine, NodeCandidate
from nasclustergui.core.command import Command
from nasclustergui.core.job import Job
from nasclustergui.machines.daemons.catalog import GLUSTERFS
from nasclustergui.machines.daemons.detection import ServiceDetection
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.remote.node import Node
from nasclustergui.remote.ssh.host_keys import app_known_hosts_file
from tests.support.ssh_server import FakeSshd

PASSWORD = "right"


class DiscoverableCluster:
    """Host keys, logins and sudo are real; only the scan of a node is made up.

    Attributes:
        servers: The nodes nas1, nas2 … at 127.0.0.1, 127.0.0.2 …, all on the same port.
        peers: The numbers of the nodes that a node lists. By default, it lists all.
        detections: What the services of a node report, by its number.
    """

    def __init__(self, patch: pytest.MonkeyPatch, size: int = 3) -> None:
        first = FakeSshd()
        self.servers = [first, *(FakeSshd(address=(f"127.0.0.{n}", first.port)) for n in range(2, size + 1))]
        self.address = f"127.0.0.1:{first.port}"
        self.peers: dict[int, list[int]] = {}
        self.detections: dict[int, dict[str, ServiceDetection]] = {}
        patch.setattr(crawl, "visit", self._visit)

    def _visit(self, node: Node, job: Job) -> DiscoveredMachine:
        node.run(Command(("true",), needs_root=True), job)
        number = int(node.host.rpartition(".")[2]) if node.host.startswith("127.") else 1
        peers = self.peers.get(number, range(1, len(self.servers) + 1))
        return DiscoveredMachine(
            node=node.profile,
            hostname=f"nas{number}",
            boot_id=str(number),
            daemon_scan=NodeDaemons((Daemon(GLUSTERFS.id, "glusterd"),), addresses=(f"127.0.0.{number}",)),
            detections=self.detections.get(number, {}),
            neighbours=tuple(NodeCandidate((f"127.0.0.{peer}",), "GlusterFS") for peer in peers),
        )

    def trust(self, *servers: FakeSshd) -> None:
        """Store the host keys of these servers, as if the user had accepted them before."""
        app_known_hosts_file().parent.mkdir(parents=True, exist_ok=True)
        app_known_hosts_file().write_text("".join(server.known_hosts() for server in servers))

    def trusted_hosts(self) -> list[str]:
        file = app_known_hosts_file()
        return [line[1:].partition("]")[0] for line in file.read_text().splitlines()] if file.exists() else []

    def close(self) -> None:
        for server in self.servers:
            server.stop()
