"""Scaling of every parser of files and untrusted text: CPU time for a tenfold input against a typical one."""

import base64
import gc
import math
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from tempfile import TemporaryDirectory

from nasclustergui.core.masking import mask_secret_patterns
from nasclustergui.keyvalue.keys.values import yaml_error
from nasclustergui.keyvalue.prefixes import archive
from nasclustergui.local.audit import AuditEntry, AuditLog
from nasclustergui.local.audit_reader import read_latest_entries
from nasclustergui.local.toml_files import parse_toml
from nasclustergui.recording.file import RecordedAnswer, RecordingFile, StreamEntry
from nasclustergui.remote.ssh import config_parser
from nasclustergui.remote.ssh.config_files import ConfigFiles
from nasclustergui.remote.ssh.host_keys import HostKeys
from nasclustergui.subsystems.balancer import edits, proxies, vrrp
from nasclustergui.subsystems.docker.compose.read import read_compose
from tests.bench.measure import Figure, multiple

REPEATS = 5
SIZE_FACTOR = 1.0  # relative to a typical input
GOAL = 15  # linear growth, plus a margin for caches and noise
TINY = {"REPEATS": 1, "SIZE_FACTOR": 0.01}

Reader = Callable[[], object]


def lines(form: str, count: int) -> str:
    return "".join(form.format(n=number, port=1000 + number) for number in range(count))


def write_input(folder: Path, text: str) -> Path:
    path = folder / "input"
    path.write_text(text)
    return path


def masking_log(count: int, _folder: Path) -> Reader:
    text = lines("app[{n}]: login user=nas password=secret{n} from https://a:b@host/{n}\n", count)
    return lambda: mask_secret_patterns(text)


def masking_long_word(count: int, _folder: Path) -> Reader:
    text = "PRIVATE KEY " + "A" * count + " token=a<" * (count // 10)
    return lambda: mask_secret_patterns(text)


def toml(count: int, _folder: Path) -> Reader:
    text = lines('[[nodes]]\nname = "node{n}"\nhost = "10.0.0.1"\n', count)
    return lambda: parse_toml(text, "profile")


def import_yaml(count: int, _folder: Path) -> Reader:
    text = f"format: {archive.FORMAT}\nversion: 1\nprefix: /\nkeys:\n" + lines("  /key/{n}: value\n", count)
    return lambda: archive.parse_archive(text, "keys.yaml")


def import_json(count: int, folder: Path) -> Reader:
    keys = import_yaml(count, folder)()
    assert isinstance(keys, archive.KeyArchive)
    text = archive.to_json(keys)
    return lambda: archive.parse_archive(text, "keys.json")


def yaml_value(count: int, _folder: Path) -> Reader:
    text = "base: &base {a: 1}\n" + lines("key{n}: {{<<: *base}}\n", count)
    return lambda: yaml_error(text)


def compose(services: int, environment: str) -> Reader:
    text = "services:\n" + lines("  web{n}:\n    image: web:1\n    environment: {{PORT: '{port}'}}\n", services)
    return lambda: read_compose(text.encode(), "shop", {}, lambda _name: environment.encode())


def haproxy_servers(count: int, _folder: Path) -> Reader:
    text = "listen web\n    bind :80\n" + lines("    server s{n} 10.0.0.1:{port} check\n", count)
    return uncached(text, lambda raw: edits.remove_server(raw, "web", "s1"))


def haproxy_backends_text(count: int) -> str:
    routes = lines("    acl is{n} path_beg /app{n}/\n    use_backend app{n} if is{n}\n", count)
    servers = lines("    server s{n} 10.0.0.1:{port} check\n", 5)
    return "defaults\n    mode http\nfrontend web\n    bind :80\n" + routes + lines("backend app{n}\n" + servers, count)


def haproxy_backends(count: int, _folder: Path) -> Reader:
    return uncached(haproxy_backends_text(count), lambda raw: edits.remove_server(raw, "app1", "s1"))


def haproxy_reading(count: int, _folder: Path) -> Reader:
    return uncached(haproxy_backends_text(count), proxies.parse_balancers)


def keepalived(count: int, _folder: Path) -> Reader:
    instance = (
        "vrrp_instance vip{n} {{\n    interface eth0\n    virtual_ipaddress {{\n        10.0.0.9/24\n    }}\n}}\n"
    )
    return uncached(lines(instance, count), vrrp.parse_instances)


def uncached(text: str, read: Callable[[bytes], object]) -> Reader:
    """Append a different comment on each call, to defeat caching."""
    return lambda: read(f"{text}# {time.monotonic_ns()}\n".encode())


def ssh_config(count: int, folder: Path) -> Reader:
    path = write_input(folder, lines("Host node{n}\n    Port {port}\n", count))
    return lambda: config_parser.parse_host_config(ConfigFiles(path), "node5")


def known_hosts(count: int, folder: Path) -> Reader:
    key = base64.b64encode(b"\0\0\0\x0bssh-ed25519\0\0\0\x20" + bytes(32)).decode()
    path = write_input(folder, lines(f"node{{n}} ssh-ed25519 {key}\n", count))
    return lambda: HostKeys((path,), path).key_types("node5", 22)


def audit_log(count: int, folder: Path) -> Reader:
    path = folder / "audit.jsonl"
    AuditLog(path).write(AuditEntry("result", "lab", command="gluster volume start data"))
    path.write_bytes(path.read_bytes() * count)
    return lambda: read_latest_entries(path, 20)


def recording(count: int, folder: Path) -> Reader:
    path = folder / "input.nasrec"
    times = [1000.0 + number for number in range(count)]
    with closing(RecordingFile.create(path, {})) as file:
        answers = [RecordedAnswer("node1", "state", at, at, b'{"at": %d}' % at) for at in times]
        file.add(answers, {"metrics": [StreamEntry(at, b"1 2 3") for at in times]})

    def read() -> object:
        with closing(RecordingFile(path)) as file:
            return list(file.answers_between(0, math.inf)), list(file.read_stream("metrics", 0, math.inf))

    return read


READERS: tuple[tuple[str, int, Callable[[int, Path], Reader]], ...] = (
    ("masking, log lines", 500, masking_log),
    ("masking, characters of one line", 10_000, masking_long_word),
    ("TOML, nodes", 1000, toml),
    ("import as YAML, keys", 2000, import_yaml),
    ("import as JSON, keys", 2000, import_json),
    ("YAML value with merge keys, keys", 200, yaml_value),
    ("compose file, services", 20, lambda count, _folder: compose(count, "")),
    (".env, variables", 2000, lambda count, _folder: compose(1, lines("NAME{n}=value\n", count))),
    (".env, blanks in a value", 20_000, lambda count, _folder: compose(1, "A=b" + " " * count + "c\n")),
    ("HAProxy, reading, backends", 100, haproxy_reading),
    ("HAProxy, removing a server, servers", 500, haproxy_servers),
    ("HAProxy, removing a server, backends", 100, haproxy_backends),
    ("keepalived, instances", 200, keepalived),
    ("ssh_config, hosts", 1000, ssh_config),
    ("known_hosts, hosts", 1000, known_hosts),
    ("audit log, entries", 2000, audit_log),
    ("recording, answers and pieces", 1000, recording),
)


def seconds(prepare: Callable[[int, Path], Reader], count: int) -> float:
    """Return the lowest CPU time of several runs."""
    times = []
    with TemporaryDirectory() as folder:
        read = prepare(count, Path(folder))
        for _run in range(REPEATS):
            gc.collect()
            began = time.process_time()
            read()
            times.append(time.process_time() - began)
    return min(times)


def run() -> Iterator[Figure]:
    for title, typical_count, prepare in READERS:
        count = max(2, round(typical_count * SIZE_FACTOR))
        usual = seconds(prepare, count)
        tenfold = seconds(prepare, 10 * count)
        detail = f"{1000 * tenfold:.1f} ms for {10 * count:,} / {1000 * usual:.1f} ms for {count:,}"
        yield multiple(f"ten times the input: {title}", tenfold, usual, GOAL, detail)
