"""`profile route`: how the application reaches a host."""

import json
from pathlib import Path

import pytest

from nasclustergui import __main__ as program
from nasclustergui.console.exit_codes import Exit
from tests.support.platforms import needs_posix

pytestmark = needs_posix("OpenSSH's client")

CONFIG = """\
Host nas1
  HostName 10.0.0.1
  Port 2222
  HostKeyAlias shelf
  IdentityFile ~/.ssh/nas
  IdentitiesOnly yes
  ProxyJump ops@gate
Host gate
  UserKnownHostsFile /k/gate
Host round
  ProxyJump round
"""


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    for name in ("config_dir", "data_dir"):
        monkeypatch.setattr(f"nasclustergui.local.paths.{name}", lambda: tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / "ssh_config").write_text(CONFIG)
    (tmp_path / "clusters").mkdir()
    node = '[[nodes]]\nname = "node1"\nhost = "nas1"\nuser = "admin"\n'
    (tmp_path / "clusters" / "lab.toml").write_text(f'name = "lab"\n[ssh]\nconfig = "{tmp_path}/ssh_config"\n{node}')
    return tmp_path


def test_json_lists_each_hop(home: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert program.main(["profile", "route", "node1", "ops@10.0.0.9:24", "--json"]) == Exit.OK
    data = json.loads(capsys.readouterr().out)
    assert list(data) == ["node1", "ops@10.0.0.9:24"]
    gate, node = data["node1"]["hops"]
    assert (gate["host"], gate["port"], gate["user"], gate["known_as"]) == ("gate", 22, "ops", "gate")
    assert node == {
        "host": "10.0.0.1",
        "port": 2222,
        "user": "admin",
        "known_as": "shelf",
        "identity_files": [f"{home}/.ssh/nas"],
        "identities_only": True,
    }
    assert data["node1"]["known_hosts"][0] == f"{home}/.ssh/known_hosts"
    (other,) = data["ops@10.0.0.9:24"]["hops"]
    assert (other["host"], other["port"], other["user"]) == ("10.0.0.9", 24, "ops")


def test_text_output_continues_after_invalid_host(capsys: pytest.CaptureFixture[str]) -> None:
    assert program.main(["profile", "route", "nas1", "round", "a b"]) != Exit.OK
    out, err = capsys.readouterr()
    assert out.splitlines()[:3] == [
        "nas1",
        "  ops@gate:22",
        "  admin@10.0.0.1:2222, host key alias shelf, only with ~/.ssh/nas",
    ]
    assert "form a loop" in err
    assert "“a b” is not a valid host" in err
