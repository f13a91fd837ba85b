"""`node add` for a machine that is already a node, and `node heartbeat status` when etcd is unavailable."""

import json
from argparse import Namespace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from nasclustergui.cluster.membership.cli import join
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.keyvalue.nodes.model import Registration
from nasclustergui.machines.heartbeat.model import HeartbeatStatus
from nasclustergui.subsystems.etcd.model import EtcdState
from tests.recorded.joining import inspection, machine, verdict


class Nodes(dict[str, object]):
    """A stand-in for the nodes that only has their names."""

    def connect_all(self) -> None:
        """Nothing to connect."""


class FakeSession:
    """A session with one node and the given etcd state."""

    def __init__(self, etcd: EtcdState | None = None, file: Path | None = None) -> None:
        self.profile = Profile("lab", (NodeProfile("node1", "10.0.0.1"),), etcd=EtcdProfile(("http://10.0.0.1:2379",)))
        self.nodes = Nodes(node1=None)
        self.etcd = etcd or EtcdState()
        self.file = file

    def managers(self) -> dict[str, SimpleNamespace]:
        """Return a manager that reads the given etcd state."""
        return {"etcd": SimpleNamespace(read=lambda _job: self.etcd)}


def test_second_address_of_existing_node_is_rejected(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    found = verdict(inspection(machine=machine("node2", addresses=("10.0.0.2", "10.0.1.2"))))
    monkeypatch.setattr(join, "_inspect_candidate", lambda *_: found)
    file = tmp_path / "lab.toml"
    file.write_text("as it was")
    options = Namespace(
        name="node6", host="10.0.1.2", user="", port=0, rack="", role="worker", jump="", json=False, unchecked=True
    )
    options.dry_run = options.install = options.no_disks = options.script = False
    options.disks = []
    options.password_file = ""
    with pytest.raises(InvalidInput, match=r"10\.0\.1\.2 is already in the profile as node2"):
        join.add(FakeSession(file=file), options)  # type: ignore[arg-type]
    assert file.read_text() == "as it was"
    assert "This machine is already in the profile as node2" in capsys.readouterr().out


def heartbeat_status(monkeypatch: pytest.MonkeyPatch, etcd: EtcdState, as_json: bool) -> Exit:
    monkeypatch.setattr(
        join, "read_heartbeats", lambda *_: {"node1": HeartbeatStatus(version=1, active_state="active")}
    )
    return join.heartbeat_status(FakeSession(etcd), Namespace(name="", json=as_json))  # type: ignore[arg-type]


def test_unknown_registration_is_not_shown_as_no(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    mute = EtcdState(registrations_error="etcd has no leader.", registrations_hint="Start members.")
    assert heartbeat_status(monkeypatch, mute, False) is Exit.FAILED
    said = capsys.readouterr()
    assert "no" not in said.out.splitlines()[1].split()
    assert said.err == "etcd has no leader. Start members.\n"
    assert heartbeat_status(monkeypatch, mute, True) is Exit.FAILED
    data: list[dict[str, Any]] = json.loads(capsys.readouterr().out)
    assert (data[0]["registered"], data[0]["registered_error"]) == (None, "etcd has no leader.")


def test_registration_is_shown(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    assert (
        heartbeat_status(monkeypatch, EtcdState((), (Registration("node1", "", "worker", "online"),)), True) is Exit.OK
    )
    assert json.loads(capsys.readouterr().out)[0]["registered"] is True
    assert heartbeat_status(monkeypatch, EtcdState(), False) is Exit.OK
    assert "no" in capsys.readouterr().out.splitlines()[1].split()
