"""Reading an idle share node starts none of Samba's tools, and still shows every change at once."""

import json
from typing import Any

import pytest

from nasclustergui.subsystems.share.query import Part, node_script
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.services.shares import MOUNT_POINT, SMB_USER

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 2, "disks": 1, "disk_mb": 300, "etcd": False, "shares": True}
TOOLS = ("ctdb", "net", "testparm", "pdbedit", "sharesec", "smbd")
WRAPPERS = "/run/counted-tools"
WRAP = f"""mkdir {WRAPPERS}
for tool; do
  printf '#!/bin/sh\\necho %s "$1" >>{WRAPPERS}.log\\nexec %s "$@"\\n' "$tool" "$(command -v "$tool")" >{WRAPPERS}/$tool
  chmod +x {WRAPPERS}/$tool
done"""


@pytest.fixture(scope="module")
def lab(cluster: Lab) -> Lab:
    cluster.exec(2, "sh", "-ec", WRAP, "sh", *TOOLS)
    cluster.exec(1, "net", "conf", "addshare", "first", MOUNT_POINT)
    cluster.exec(1, "sharesec", "first", "--add", "S-1-5-32-545:ALLOWED/0/READ")
    return cluster


def read(lab: Lab, part: Part) -> Any:
    argv = ("python3", "-ISc", node_script(part), part, "30", "pass")
    return json.loads(lab.exec(2, "env", f"PATH={WRAPPERS}:/usr/bin:/usr/sbin", *argv).stdout)


def tools_started_by_a_poll(lab: Lab) -> set[str]:
    """CTDB's checks are read again after 15 s."""
    lab.sh(2, f": >{WRAPPERS}.log")
    read(lab, "status")
    read(lab, "config")
    return set(lab.exec(2, "cat", f"{WRAPPERS}.log").stdout.splitlines()) - {"ctdb event"}


def wait_until_reused(lab: Lab) -> None:
    assert wait_until(lambda: not tools_started_by_a_poll(lab), 120), tools_started_by_a_poll(lab)


@pytest.mark.parametrize("shares", [3, 40])
def test_unchanged_node_starts_no_tool(lab: Lab, shares: int) -> None:
    lab.sh(1, f"for n in $(seq {shares}); do net conf addshare of{shares}-$n {MOUNT_POINT}; done", timeout=300)
    assert "testparm -s" in tools_started_by_a_poll(lab)
    wait_until_reused(lab)


@pytest.mark.parametrize(
    ("change", "tool", "text"),
    [
        ("net conf setparm first comment Changed", "registry", "Changed"),
        ("net conf setparm first 'read only' no", "effective", "read only = No"),
        (f"smbpasswd -d {SMB_USER}", "accounts", "[DU"),
        ("sharesec first --add S-1-5-32-546:DENIED/0/FULL", "share_acls", "DENIED"),
    ],
)
def test_change_on_another_node_shows_at_once(lab: Lab, change: str, tool: str, text: str) -> None:
    wait_until_reused(lab)
    before = read(lab, "config")["samba"][tool]["stdout"]
    lab.sh(1, change)
    assert read(lab, "config")["samba"][tool]["stdout"].count(text) > before.count(text)


def test_change_of_ctdb_shows_at_once(lab: Lab) -> None:
    wait_until_reused(lab)
    lab.exec(2, "ctdb", "setvar", "NoIPTakeover", "1")
    assert "= 1" in read(lab, "status")["ctdb"]["takeover"]["stdout"]
    lab.exec(2, "ctdb", "setvar", "NoIPTakeover", "0")
    wait_until_reused(lab)
    lab.exec(1, "ctdb", "disable")
    assert "DISABLED" in read(lab, "status")["ctdb"]["status"]["stdout"]
    lab.exec(1, "ctdb", "enable")


def test_hung_ctdb_is_not_answered_from_the_store(lab: Lab) -> None:
    wait_until_reused(lab)
    lab.exec(2, "pkill", "-STOP", "--oldest", "--exact", "ctdbd")
    try:
        output = lab.exec(2, "python3", "-ISc", node_script("status"), "status", "1").stdout
    finally:
        lab.exec(2, "pkill", "-CONT", "--oldest", "--exact", "ctdbd")
    assert "timed out" in json.loads(output)["ctdb"]["status"]["stderr"]
