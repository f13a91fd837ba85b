"""`profile discover` with a stored profile, against fake machines."""

from pathlib import Path
from typing import Any

import pytest

from nasclustergui.__main__ import main
from nasclustergui.cluster.discovery import crawl
from nasclustergui.cluster.discovery.crawl import DiscoveredMachine
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile, SshDefaults
from nasclustergui.local import profiles
from nasclustergui.remote.ssh.nodes import SshNodes


@pytest.mark.parametrize(
    ("open_ports", "status", "saved_port"),
    [({2223}, Exit.OK, 2223), ({2222, 2223}, Exit.OK, 2222), (set(), Exit.UNREACHABLE, 2222)],
)
def test_given_port_replaces_a_stored_one_only_if_it_alone_works(
    open_ports: set[int], status: Exit, saved_port: int, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    def visit(node: Any, _job: Job) -> DiscoveredMachine:
        if node.profile.port not in open_ports:
            raise Unreachable(node.name, "nothing is listening")
        return DiscoveredMachine(node.profile, hostname="nas2", boot_id="2")

    monkeypatch.setattr(crawl, "visit", visit)
    monkeypatch.setattr(SshNodes, "connect_all", lambda _nodes: None)
    stored = Profile("office", (NodeProfile("nas2", "10.1.0.2", port=2222),), ssh=SshDefaults(config=""))
    file = profiles.save_profile(stored, tmp_path / "office.toml")
    assert main(["profile", "discover", "10.1.0.2:2223", "--cluster", str(file), "--save"]) == status
    assert profiles.load_profile(file).nodes[0].port == saved_port
