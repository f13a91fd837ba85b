"""Runs the command line against a real Consul, and optionally etcd, on loopback. SSH is left out."""

import json
from contextlib import closing
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from nasclustergui.__main__ import main
from nasclustergui.cli import session as cli_session
from nasclustergui.core.profile import ConsulProfile, Environment, EtcdProfile, NodeProfile, Profile
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.local.profiles import load_profile
from nasclustergui.remote.consul.connect import loopback_client
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul import manager
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.support.consul_cluster import ConsulCluster


class CliResult(NamedTuple):
    status: int
    out: str
    err: str

    @property
    def data(self) -> Any:
        return json.loads(self.out)


class StoreCli:
    """One administrator's command line. Set `token` to use another one."""

    def __init__(self, request: pytest.FixtureRequest, consul: ConsulCluster, etcd: EtcdProfile | None = None) -> None:
        self.token = MANAGEMENT_TOKEN
        self.profile_file: Path = request.getfixturevalue("tmp_path") / "lab.toml"
        self._capture = request.getfixturevalue("capsys")
        node = NodeProfile("node1", "127.0.0.1", port=consul.port())
        profile = Profile(
            "lab",
            (node,),
            environment=Environment.LAB,
            etcd=etcd or EtcdProfile(),
            consul=ConsulProfile(nodes=("node1",)),
        )
        self.profile_file.write_text(format_profile(profile))
        monkeypatch = request.getfixturevalue("monkeypatch")
        monkeypatch.setattr(
            manager, "cluster_client", lambda *_args: loopback_client({"node1": consul.port()}, self.token)
        )
        monkeypatch.setattr(cli_session, "open_session", lambda _options: self.session())

    def session(self) -> closing[Session]:
        session = Session(load_profile(self.profile_file))
        session.file = self.profile_file
        return closing(session)

    def __call__(self, words: str, *more: object) -> CliResult:
        status = main(["--cluster", str(self.profile_file), *words.split(), *map(str, more)])
        return CliResult(status, *self._capture.readouterr())
