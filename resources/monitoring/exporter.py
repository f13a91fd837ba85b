# nascluster-exporter 3
"""Find the services of this node, and serve their metrics to its Prometheus. Written by NAS Cluster GUI.

No service has to be reconfigured or restarted for this. Metrics have the names that the services' own exporters use.
Runs as root, because the sockets and client certificates require it. A request only selects one of the fixed sources.
"""

from __future__ import annotations

import csv
import json
import os
import re
import socket
import ssl
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import closing, suppress
from functools import partial
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import urlsplit

sys.path.insert(0, str(Path(__file__).parent))

from nascluster_node.commands import run_command
from nascluster_node.files import replace_file
from nascluster_node.metrics import format_sample, metrics_file

PORT = 19100
TIMEOUT = 8  # seconds; Prometheus waits for 10
DISCOVERY_INTERVAL = 15
FIRST_LOGIN_UID = 1000
DEBIAN_CEPH_UID = 64045  # Debian reserves it for Ceph, outside the range of the other system users.
FOLDER = Path(__file__).parent
TARGETS_FILE = Path("/etc/prometheus/nascluster-prometheus/service-nascluster.json")
HEARTBEAT_CERTIFICATE = ("/etc/nascluster/etcd-client.crt", "/etc/nascluster/etcd-client.key")
HAPROXY_COLUMNS = {
    "FRONTEND": {"scur": "current_sessions", "bin": "bytes_in_total", "bout": "bytes_out_total"},
    "BACKEND": {"act": "active_servers", "qcur": "current_queue", "scur": "current_sessions"},
}


class Listener(NamedTuple):
    process: str
    pid: int
    host: str
    port: int


def output_of(*argv: str) -> str:
    return run_command(*argv, timeout=TIMEOUT, check=False).text


def is_active(unit: str) -> bool:
    return output_of("systemctl", "is-active", unit).strip() == "active"


def find_listeners() -> Iterator[Listener]:
    """Yield the TCP listeners of system users. Anybody else could give a process the name of a service."""
    sockets = output_of("ss", "-Hltnp")
    for host, port, process, pid in re.findall(r'(\S+):(\d+) +\S+ +users:\(\("([^"]+)",pid=(\d+)', sockets):
        with suppress(OSError):
            uid = os.stat(f"/proc/{pid}").st_uid
            if uid < FIRST_LOGIN_UID or uid == DEBIAN_CEPH_UID:
                yield Listener(process, int(pid), host.strip("[]"), int(port))


def sample(name: str, value: float, **labels: str) -> str:
    return format_sample(name, labels, value).removesuffix("\n")


def connect(host: str, port: int, tls: ssl.SSLContext | None) -> HTTPConnection:
    host = {"*": "127.0.0.1", "0.0.0.0": "127.0.0.1", "::": "::1"}.get(host, host)
    if tls:
        return HTTPSConnection(host, port, timeout=TIMEOUT, context=tls)
    return HTTPConnection(host, port, timeout=TIMEOUT)


def fetch(connection: HTTPConnection, path: str) -> str:
    with closing(connection):
        connection.request("GET", path)
        response = connection.getresponse()
        if response.status != HTTPStatus.OK:
            raise HTTPException(f"{path} returned {response.status} {response.reason}")
        return response.read().decode()


def select_metrics(text: str, *prefixes: str) -> list[str]:
    return [line for line in text.split("\n") if line.startswith(prefixes)]


def read_endpoint(endpoint: Mapping[str, Any], listener: Listener) -> list[str]:
    tls = None
    if endpoint["ca_file"]:
        tls = ssl.create_default_context(cafile=endpoint["ca_file"])
        tls.check_hostname = False  # The certificate need not name the loopback address
        tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
        if endpoint["certificate_file"]:
            tls.load_cert_chain(endpoint["certificate_file"], endpoint["key_file"])
    text = fetch(connect(listener.host, listener.port, tls), endpoint["path"])
    return select_metrics(text, *endpoint["metric_prefixes"])


def resolve_path(process: Path, path: str) -> str:
    """Return the path at which a file of the process is found, even if it runs in a container."""
    return f"{process}/{'root' if path.startswith('/') else 'cwd'}/{path}"


def etcd_settings(process: Path) -> dict[str, str]:
    """Return the settings by flag name, from the environment and command line or from the configuration file."""
    variables = re.findall(r"(?:^|\0)ETCD_(\w+)=([^\0]*)", os.fsdecode((process / "environ").read_bytes()))
    settings = {name.lower().replace("_", "-"): value for name, value in variables}
    settings.update(re.findall(r"\0--?([\w-]+)[=\0](?!-)([^\0]*)", os.fsdecode((process / "cmdline").read_bytes())))
    if not settings.get("config-file"):
        return settings
    text = Path(resolve_path(process, settings["config-file"])).read_text("utf-8", "replace")
    settings = {}
    is_peer_section = False
    for name, value in re.findall(r"""^[ \t]*"?([\w-]+)"?:[ \t]*["']?([^\s"'#]*)""", text, re.MULTILINE):
        if name.endswith("-transport-security"):
            is_peer_section = name.startswith("peer")
        settings[f"peer-{name}" if is_peer_section and name.endswith("-file") else name] = value
    return settings


def read_etcd(process: Path) -> list[str]:
    settings = etcd_settings(process)
    urls = ",".join(settings.get(f"listen-{kind}-urls", "") for kind in ("metrics", "client-http", "client"))
    url = urlsplit(next((url for url in urls.split(",") if url.startswith("http")), "http://localhost:2379"))

    def read(tls: ssl.SSLContext | None) -> list[str]:
        return select_metrics(fetch(connect(url.hostname or "*", url.port or 2379, tls), "/metrics"), "etcd_")

    if url.scheme == "http":
        return read(tls=None)
    certificates = [
        (resolve_path(process, settings[f"{kind}cert-file"]), resolve_path(process, settings[f"{kind}key-file"]))
        for kind in ("", "peer-")
        if settings.get(f"{kind}cert-file")
    ]
    for certificate, key in (*certificates, HEARTBEAT_CERTIFICATE):  # Not every one is valid for a client
        with suppress(ssl.SSLError, ConnectionError, FileNotFoundError):
            tls = unverified_context()
            tls.load_cert_chain(certificate, key)
            return read(tls)
    return read(unverified_context())


def unverified_context() -> ssl.SSLContext:
    """Return a context for a socket of this node. etcd's settings do not name the authority of its own certificate."""
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname = False
    tls.verify_mode = ssl.CERT_NONE
    return tls


def read_haproxy() -> Iterator[str]:
    text = output_of("perl", str(FOLDER / "haproxy.pl"))
    if not text.startswith("# pxname") and is_active("haproxy"):
        raise OSError("no stats socket of HAProxy responds")
    for row in csv.DictReader(text.removeprefix("# ").splitlines()):
        proxy = row["pxname"]
        for column, name in HAPROXY_COLUMNS.get(row["svname"], {}).items():
            yield sample(f"haproxy_{row['svname'].lower()}_{name}", int(row[column] or 0), proxy=proxy)
        if row["svname"] == "BACKEND":
            yield sample("haproxy_backend_response_time_average_seconds", int(row["rtime"] or 0) / 1000, proxy=proxy)
            for code in ("1xx", "2xx", "3xx", "4xx", "5xx", "other"):
                if count := row[f"hrsp_{code}"]:
                    yield sample("haproxy_backend_http_responses_total", int(count), proxy=proxy, code=code)


def query_docker(path: str) -> Any:
    connection = HTTPConnection("localhost")
    with socket.socket(socket.AF_UNIX) as connection.sock:
        connection.sock.settimeout(TIMEOUT)
        connection.sock.connect("/run/docker.sock")
        return json.loads(fetch(connection, path))


def read_docker() -> Iterator[str]:
    if not is_active("docker"):  # A connection to the socket would start it again
        return
    info = query_docker("/info")
    for state in ("running", "paused", "stopped"):
        yield sample("engine_daemon_container_states_containers", info[f"Containers{state.capitalize()}"], state=state)
    if not info["Swarm"].get("ControlAvailable") or info["Swarm"].get("Error"):
        return
    yield sample("swarm_manager_services_total", len(query_docker("/services")))
    for name, path, usual_state in (("nodes", "/nodes", "ready"), ("tasks_total", "/tasks", "running")):
        counts = Counter(item["Status"]["State"] for item in query_docker(path))
        for state in {usual_state, *counts}:
            yield sample(f"swarm_manager_{name}", counts[state], state=state)


def find_bricks() -> list[tuple[str, str]]:
    """Return the labels and the path of each brick that the brick check found running."""
    with suppress(FileNotFoundError):
        text = metrics_file("bricks").read_text("utf-8")
        return re.findall(r'^gluster_brick_up(\{.*brick="[^/]*(/.*)"\}) 1$', text, re.MULTILINE)
    return []


def read_bricks() -> Iterator[str]:
    for labels, escaped_path in find_bricks():
        path = re.sub(r"\\(.)", r"\1", escaped_path)
        try:
            usage = os.statvfs(path)
            device = os.stat(path).st_dev
        except OSError:  # The brick check reports a failed disk. It must not hide the other bricks' metrics.
            continue
        yield f"gluster_brick_capacity_used_bytes{labels} {(usage.f_blocks - usage.f_bavail) * usage.f_frsize}"
        yield f"gluster_brick_capacity_bytes_total{labels} {usage.f_blocks * usage.f_frsize}"
        with suppress(FileNotFoundError):  # ZFS and Btrfs have no single block device
            counters = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat").read_text().split()
            for direction, fields in (("read", counters[:4]), ("write", counters[4:8])):
                operations, _merged, sectors, milliseconds = map(int, fields)
                with_direction = f'{labels[:-1]},direction="{direction}"}}'
                yield f"gluster_brick_disk_operations_total{with_direction} {operations}"
                yield f"gluster_brick_disk_bytes_total{with_direction} {sectors * 512}"
                yield f"gluster_brick_disk_seconds_total{with_direction} {milliseconds / 1000}"


def discover() -> dict[str, Callable[[], Iterable[str]]]:
    """Return a reader for each running service, unless the administrator scrapes it with a service-NAME.json."""
    sources: dict[str, Callable[[], Iterable[str]]] = {}
    endpoints = json.loads((FOLDER / "endpoints.json").read_text("utf-8"))
    for listener in find_listeners():
        if listener.process == "etcd":
            sources["etcd"] = partial(read_etcd, Path(f"/proc/{listener.pid}"))
        for endpoint in endpoints:
            if listener.port == endpoint["port"] and listener.process.startswith(endpoint["process"]):
                sources[endpoint["name"]] = partial(read_endpoint, endpoint, listener)
    if is_active("haproxy"):
        sources["haproxy"] = read_haproxy
    if is_active("docker"):
        sources["docker"] = read_docker
    if find_bricks():
        sources["glusterfs"] = read_bricks
    return {name: read for name, read in sources.items() if not TARGETS_FILE.with_name(f"service-{name}.json").exists()}


def write_targets(names: Iterable[str]) -> None:
    groups = [
        {"targets": [f"127.0.0.1:{PORT}"], "labels": {"instance": name, "__metrics_path__": f"/{name}"}}
        for name in sorted(names)
    ]
    text = json.dumps(groups)
    if not TARGETS_FILE.exists() or TARGETS_FILE.read_text() != text:
        replace_file(TARGETS_FILE, text)


class Exporter(ThreadingHTTPServer):
    def __init__(self) -> None:
        self.sources: dict[str, Callable[[], Iterable[str]]] = {}
        self._locks: dict[str, threading.Lock] = {}
        super().__init__(("127.0.0.1", PORT), ScrapeHandler)

    def scrape(self, name: str) -> str:
        """Return the metrics of a service, which has none once it has stopped."""
        if name not in self.sources:
            return ""
        lock = self._locks.setdefault(name, threading.Lock())
        if not lock.acquire(timeout=TIMEOUT):  # A hung disk must not collect threads
            raise OSError("the previous scrape has not finished")
        try:
            with suppress(FileNotFoundError, ConnectionRefusedError):
                return self._read(name)
            self.sources = discover()  # It may have been stopped or restarted
            return self._read(name)
        finally:
            lock.release()

    def _read(self, name: str) -> str:
        read = self.sources.get(name)
        return "".join(f"{line}\n" for line in read()) if read else ""


class ScrapeHandler(BaseHTTPRequestHandler):
    server: Exporter
    timeout = TIMEOUT

    def do_GET(self) -> None:
        try:
            text = self.server.scrape(self.path.lstrip("/"))
        except (OSError, HTTPException, ValueError, LookupError) as error:
            # Prometheus shows the status line as the target's error.
            self.send_error(HTTPStatus.BAD_GATEWAY, re.sub("[^ -~]", " ", str(error)))
            return
        self.send_response(HTTPStatus.OK)
        self.send_header("Content-Type", "text/plain; version=0.0.4")
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_args: object) -> None:
        """Keep the scrapes out of the journal."""


def main() -> None:
    exporter = Exporter()
    threading.Thread(target=exporter.serve_forever, daemon=True).start()
    while True:
        try:
            exporter.sources = discover()
            write_targets(exporter.sources)
        except OSError as error:
            sys.stderr.write(f"The scrape targets were not updated: {error}\n")
        time.sleep(DISCOVERY_INTERVAL)


if __name__ == "__main__":
    main()
