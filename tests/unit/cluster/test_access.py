"""The listening ports, and the `access` command."""

import csv
import json

import pytest

from nasclustergui.cluster.file_server.access.ports import listening_ports
from nasclustergui.cluster.file_server.access.sockets import parse_sockets
from nasclustergui.core.errors import UnexpectedOutput
from tests.demo.walk.commands import run_command
from tests.support import cluster_scenes

SOCKETS = """\
udp UNCONN 0 0     127.0.0.53%lo:53  0.0.0.0:* users:(("systemd-resolve",pid=3,fd=13))
tcp LISTEN 0 128   0.0.0.0:22        0.0.0.0:* users:(("sshd",pid=61,fd=3))
tcp LISTEN 0 128   [::]:22           [::]:*    users:(("sshd",pid=61,fd=4))
tcp LISTEN 0 50    *:445             *:*       users:(("smbd",pid=7,fd=30))
tcp LISTEN 0 64    0.0.0.0:2049      0.0.0.0:*
tcp LISTEN 0 1024  0.0.0.0:24007     0.0.0.0:* users:(("glusterd",pid=70,fd=10))
""".splitlines()


def test_ports_are_merged_and_nothing_is_claimed_without_the_settings() -> None:
    sockets = parse_sockets("a", {"socket": SOCKETS}) + parse_sockets("b", {"socket": SOCKETS, "glusterd_tls": [""]})
    ports = listening_ports(sockets, cluster_scenes.healthy())
    assert [(entry.port, "".join(entry.nodes), bool(entry.admits), entry.encryption) for entry in ports] == [
        (22, "ab", True, "yes"),
        (445, "ab", False, "not-checked"),
        (2049, "ab", False, "not-checked"),
        (24007, "a", True, "no"),
        (24007, "b", True, "yes"),
        (53, "ab", True, "not-checked"),
    ]


def test_unknown_line_is_not_skipped() -> None:
    with pytest.raises(UnexpectedOutput):
        parse_sockets("a", {"socket": ["tcp LISTEN"]})


@pytest.mark.long
def test_json_and_csv_list_what_may_apply_to_a_person() -> None:
    def output(option: str) -> str:
        _status, printed = run_command(f"--demo access people Anna {option}")
        return printed.partition("\n")[2]  # After the time of the recording

    grants = json.loads(output("--json"))
    assert {grant["principal"]["name"] for grant in grants} == {"anna", ""}
    _titles, *rows = csv.reader(output("--csv").splitlines())
    assert len(rows) == len(grants)
