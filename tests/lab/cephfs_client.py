"""A real CephFS client on the workstation, and the scenarios that it judges on each release of Ceph."""

import json
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from tests.lab import inside
from tests.lab.ceph_reading import WAIT_SECONDS, read_json, run_cli
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.services import ceph

# Evaluates each input line, and answers with its value or the name of the error.
_CLIENT = """
import cephfs, errno, json, os, sys
configuration, keyring, name = sys.argv[1:]
fs = cephfs.LibCephFS(conffile=configuration, auth_id=name, conf={"keyring": keyring, "client_oc": "false"})

def write(path, text, offset=0):
    descriptor = fs.open(path, os.O_CREAT | os.O_WRONLY, 0o644)
    try:
        fs.write(descriptor, text.encode(), offset)
        fs.fsync(descriptor, 0)
    finally:
        fs.close(descriptor)

def read(path):
    descriptor = fs.open(path, os.O_RDONLY)
    try:
        return fs.read(descriptor, 0, 100).decode()
    finally:
        fs.close(descriptor)

for line in sys.stdin:
    try:
        answer = eval(line)
    except cephfs.Error as error:
        answer = errno.errorcode[error.errno]
    print(json.dumps(answer), flush=True)
fs.shutdown()
"""


class Client:
    """Calling it evaluates an expression with `fs`, `read(path)` and `write(path, text)`."""

    def __init__(self, process: subprocess.Popen[str]) -> None:
        self._process = process

    def __call__(self, expression: str) -> Any:
        assert self._process.stdin
        assert self._process.stdout
        print(expression, file=self._process.stdin, flush=True)
        return json.loads(self._process.stdout.readline())

    def mount(self, path: str) -> str | None:
        return self(f"fs.mount({path.encode()}, b'files')")


@contextmanager
def client_with(lab: Lab, name: str, configuration: str, keyring: str) -> Iterator[Client]:
    files = {lab.profile_path.with_name(f"{name}.conf"): configuration}
    files[lab.profile_path.with_name(f"{name}.keyring")] = keyring
    for path, text in files.items():
        path.write_text(text)
    argv = ("timeout", "--signal=KILL", "900", "/usr/bin/python3", "-c", _CLIENT, *map(str, files), name)
    command = inside.hub_command(lab.paths, argv)
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        yield Client(process)


@contextmanager
def client_of(lab: Lab, name: str) -> Iterator[Client]:
    """Start a client with nothing but what `ceph fs key show` prints."""
    configuration = read_json(lab, f"ceph fs key show {name}")["mounts"][0]["configuration"]
    with client_with(lab, name, configuration, run_cli(lab, f"ceph fs key show {name} --keyring").stdout) as client:
        yield client


def change(lab: Lab, line: str, confirm: str = "") -> str:
    result = run_cli(lab, f"ceph fs {line} --yes" + (f" --confirm {confirm}" if confirm else ""))
    return result.stdout + result.stderr


def active_node(lab: Lab) -> int:
    """Return the number of the node whose metadata server has rank 0, or 0 while none is active."""
    servers = ceph.query(lab.spec, "fs", "get", "files")["mdsmap"]["info"].values()
    return next((int(each["name"][-1]) for each in servers if (each["rank"], each["state"]) == (0, "up:active")), 0)


def check_failover(lab: Lab, client: Client) -> None:
    """Kill the active metadata server, and keep systemd from restarting it until the client has read its file."""
    assert client("write('/kept', 'before the failover')") is None
    node = active_node(lab)
    lab.sh(node, f"systemctl kill --signal=KILL ceph-mds@node{node}; systemctl stop ceph-mds@node{node}")
    assert client("fs.mkdir('/after', 0o755)") is None
    assert client("read('/kept')") == "before the failover"
    assert wait_until(lambda: active_node(lab) not in (0, node), WAIT_SECONDS, pause=1)
    lab.exec(node, "systemctl", "start", f"ceph-mds@node{node}")


def check_life_cycle(lab: Lab) -> None:
    """Take a file system from its creation to its deletion on the command line."""
    change(lab, "create files --node node1 --node node2 --pg-num 8")
    change(lab, "dir create files:/team --max-bytes 1M")
    output = change(lab, "key create team files:/team")
    assert ceph.query(lab.spec, "auth", "get-key", "client.team")["key"] not in output
    change(lab, "key create guest files:/team --read-only")
    with client_of(lab, "team") as client:
        assert client.mount("/team") is None
        check_failover(lab, client)
        _check_snapshot(lab, client)
        _check_quota(lab, client)
        _check_read_only_key(lab)
        assert "is mounted by" in run_cli(lab, "ceph fs delete files --yes --confirm files", check=False).stderr
        _check_eviction(lab, client)
    with client_of(lab, "team") as client:
        assert client.mount("/") == "EPERM"
    with client_of(lab, "team") as client:
        assert client.mount("/team") is None
        change(lab, "key delete team --evict", confirm="client.team")
        assert client("write('/late', 'text')") is not None
    node = f"node{active_node(lab)}"
    change(lab, f"mds delete {node}", confirm=node)
    assert "No standby" in run_cli(lab, f"ceph fs mds delete node{active_node(lab)} --yes", check=False).stderr
    change(lab, "delete files", confirm="files")
    assert not [pool for pool in ceph.query(lab.spec, "osd", "pool", "ls") if pool.startswith("cephfs.")]


def _check_snapshot(lab: Lab, client: Client) -> None:
    change(lab, "snapshot create files:/team first")
    assert client("write('/kept', 'AFTER!')") is None
    assert client("read('/.snap/first/kept')") == "before the failover"
    change(lab, "snapshot delete files:/team first", confirm="first")
    assert client("read('/.snap/first/kept')") == "ENOENT"


def _check_quota(lab: Lab, client: Client) -> None:
    assert client("write('/large', 'x' * 2_000_000)") == "EDQUOT"
    assert client("write('/large', 'x' * 1_045_000)") is None
    title = "CephFS files:/team has reached its quota"
    assert wait_until(lambda: title in run_cli(lab, "status", check=False).stdout, WAIT_SECONDS, pause=3)
    change(lab, "dir set files:/team --max-bytes 0")
    assert client("write('/large', 'x' * 2_000_000)") is None


def _check_read_only_key(lab: Lab) -> None:
    with client_of(lab, "guest") as guest:
        assert guest.mount("/team") is None
        assert guest("read('/kept')").startswith("AFTER!")
        assert guest("write('/new', 'text')") in ("EACCES", "EPERM")


def _check_eviction(lab: Lab, client: Client) -> None:
    [session] = read_json(lab, "ceph fs client list")
    assert (session["id"], session["entity"]) == (client("fs.get_instance_id()"), "client.team")
    change(lab, f"client evict {session['id']}", confirm=str(session["id"]))
    assert client("write('/late', 'text')") is not None
    assert session["address"] in [entry["address"] for entry in read_json(lab, "ceph fs client list --blocklisted")]
    change(lab, f"client unblock {session['address']}")
    assert session["address"] not in ceph.query(lab.spec, "osd", "dump")["blocklist"]
