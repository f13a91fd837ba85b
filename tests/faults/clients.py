"""The judges: real clients that share no code with the application.

Each function does what a user would, in the calling thread's network namespace, and raises ClientFailure otherwise.
"""

import json
import os
import shlex
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory, TemporaryFile

SCRIPTS = Path(__file__).parent / "scripts"
PATIENCE_SECONDS = 15  # a client that has to wait longer has failed
NEXT_SERVER_SECONDS = 3  # after which a client that knows several servers also tries the next
PAYLOAD_BYTES = 30_000  # many packets
CURL = ("curl", "--silent", "--show-error", "--fail", "--noproxy", "*")

Client = Callable[[], object]


class ClientFailure(Exception):
    """The client was not served."""


def run_client(*argv: str, text: str = "") -> str:
    """Run a client program and return its output. Its children end with it."""
    with TemporaryFile("w+") as source, TemporaryFile("w+", errors="replace") as output:
        source.write(text)
        source.seek(0)
        with subprocess.Popen(argv, stdin=source, stdout=output, stderr=output, start_new_session=True) as process:
            try:
                process.wait(PATIENCE_SECONDS)
            except subprocess.TimeoutExpired:
                raise ClientFailure(f"no response within {PATIENCE_SECONDS} s") from None
            finally:
                with suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)
        output.seek(0)
        printed = output.read().strip()
    if process.returncode:
        raise ClientFailure(printed[-200:] or f"exit status {process.returncode}")
    return printed


def use_any_server(client: Callable[[str], object], servers: Sequence[str]) -> None:
    """Succeed if one server does, like a client that is configured with all of them."""
    pool = ThreadPoolExecutor(len(servers))
    untried = list(servers)
    running: set[Future[object]] = set()
    errors = []
    try:
        while untried or running:
            if untried:
                running.add(pool.submit(client, untried.pop(0)))
            finished, running = wait(running, NEXT_SERVER_SECONDS, FIRST_COMPLETED)
            errors += [attempt.exception() for attempt in finished]
            if None in errors:
                return
    finally:
        pool.shutdown(wait=False)
    raise errors[0]


def _new_name() -> str:
    return f"client-{os.urandom(6).hex()}"


def _new_payload() -> str:
    return os.urandom(PAYLOAD_BYTES // 2).hex()


def _require_in(expected: str, output: str) -> None:
    if expected not in output:
        raise ClientFailure(f"wrong response: {output[-200:]}")


def use_smb_share(address: str, *, share: str, login: str) -> None:
    name = _new_name()
    payload = _new_payload()
    with TemporaryDirectory() as folder:
        Path(folder, name).write_text(payload)
        commands = f"lcd {folder}; put {name}; get {name} -; del {name}"
        output = run_client("smbclient", f"//{address}/{share}", "--port=445", "-U", login, "-c", commands)
    _require_in(payload, output)


def use_nfs_export(address: str, *, export: str, version: int) -> None:
    run_client(sys.executable, "-m", "tests.faults.scripts.nfs_round_trip", address, export, str(version))


def use_gluster_volume(server: str, *, volume: str, addresses: Mapping[str, str]) -> None:
    """Mount the volume afresh. `addresses` resolves the names of its bricks."""
    with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        Path(folder, "hosts").write_text("".join(f"{address} {name}\n" for name, address in addresses.items()))
        Path(folder, "payload").write_text(_new_payload())
        script = str(SCRIPTS / "gluster_round_trip.sh")
        run_client("unshare", "--mount", "sh", script, folder, server, volume, _new_name())


def use_ceph_pool(*, configuration: Path, user: str, pool: str) -> None:
    run_client("/usr/bin/python3", str(SCRIPTS / "rados_round_trip.py"), str(configuration), user, pool)


def use_etcd(address: str, *, pki: Path) -> None:
    login = (f"--cacert={pki}/ca.crt", f"--cert={pki}/client.crt", f"--key={pki}/client.key")
    etcdctl = ("etcdctl", f"--endpoints=https://{address}:2379", f"--command-timeout={PATIENCE_SECONDS}s", *login)
    key = f"/{_new_name()}"
    payload = _new_payload()
    run_client(*etcdctl, "put", key, text=payload)
    _require_in(payload, run_client(*etcdctl, "del", "--prev-kv", key))


def use_web_server(address: str, *, port: int) -> None:
    run_client(*CURL, "--header", f"Cookie: {'x' * 3000}", f"http://{address}:{port}/")


def use_consul_store(*, token: str) -> None:
    """Write and read a key through the local agent."""
    request = (*CURL, "--header", f"X-Consul-Token: {token}")
    url = f"http://127.0.0.1:8500/v1/kv/{_new_name()}"
    payload = _new_payload()
    run_client(*request, "--request", "PUT", "--data-binary", "@-", url, text=payload)
    _require_in(payload, run_client(*request, f"{url}?raw"))
    run_client(*request, "--request", "DELETE", url)


def resolve_name(name: str, *, port: int) -> None:
    """Ask the local DNS server for an address, and repeat the question like a resolver."""
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    query = os.urandom(2) + bytes.fromhex("0100 0001 0000 0000 0000") + labels + bytes.fromhex("00 0001 0001")
    deadline = time.monotonic() + PATIENCE_SECONDS
    with socket.socket(type=socket.SOCK_DGRAM) as resolver:
        resolver.settimeout(NEXT_SERVER_SECONDS)
        resolver.connect(("127.0.0.1", port))
        while time.monotonic() < deadline:
            try:
                resolver.send(query)
                response = resolver.recv(4096)
            except TimeoutError:
                continue
            except OSError as error:
                raise ClientFailure(str(error)) from None
            if not int.from_bytes(response[6:8]):
                raise ClientFailure(f"no address, response code {response[3] & 15}")
            return
    raise ClientFailure(f"no response within {PATIENCE_SECONDS} s")


def use_kubernetes_api(address: str, *, pki: Path) -> None:
    """Create and delete a ConfigMap."""
    request = (*CURL, "--cacert", f"{pki}/ca.crt", "--cert", f"{pki}/client.crt", "--key", f"{pki}/client.key")
    url = f"https://{address}:6443/api/v1/namespaces/default/configmaps"
    name = _new_name()
    run_client(
        *request, "--json", "@-", url, text=json.dumps({"metadata": {"name": name}, "data": {"a": _new_payload()}})
    )
    run_client(*request, "--request", "DELETE", f"{url}/{name}")


def use_swarm_manager(shell: Sequence[str]) -> None:
    """Create and delete a config. `shell` is the command that starts a shell on the manager."""
    script = 'docker config create "$0" - && docker config rm "$0"'
    run_client(*shell, "-c", script, _new_name(), text=_new_payload())


def use_mounted_file_system(login: Sequence[str], *, mount_point: str) -> None:
    """Write a file through to the disk as an ordinary user. `login` is the SSH command for the node."""
    script = 'mountpoint "$0" && setpriv --reuid=nobody dd of="$0/$1" conv=fsync status=none && rm "$0/$1"'
    run_client(*login, shlex.join(("sh", "-c", script, mount_point, f"files/{_new_name()}")), text=_new_payload())
