"""Feed secrets into every input of a recorder, then search its file for them, both raw and decompressed."""

import base64
import json
import random
import string
import zlib
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from urllib.parse import quote

import pytest

from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import CommandFailed, LoginRefused
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile, SshDefaults
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.etcd_recorder import EtcdRecorder
from nasclustergui.recording.event_stream import EVENT_STREAM, EventBatch, serialize_batch
from nasclustergui.recording.file import RecordedAnswer, RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.recorder import Recorder
from nasclustergui.remote.keyvalue.types import EventKind, KeyValue, WatchEvent
from nasclustergui.remote.ssh.link import LinkInfo, LinkState
from nasclustergui.subsystems.balancer.model import BalancerState, HaproxyNode
from nasclustergui.subsystems.balancer.parse import parse_reading
from nasclustergui.subsystems.balancer.proxies import parse_balancers
from nasclustergui.subsystems.docker.model import DockerObject, DockerState, SwarmService
from tests.support.docker_specs import spec, with_flags

HAPROXY = """global
    stats socket /run/haproxy/admin.sock mode 660 level admin
userlist admins
    user ops insecure-password {}
defaults
    timeout client 30s
listen web
    bind :80
    stats auth ops:{}
    http-request deny unless {{ req.hdr(X-Api-Token) -m str {} }}
    server nas1 10.0.0.1:8080 check
"""
KEEPALIVED = """vrrp_instance VI_51 {{
    state BACKUP
    interface eth0
    virtual_router_id 51
    authentication {{
        auth_type PASS
        auth_pass {}
    }}
    virtual_ipaddress {{
        10.0.0.100/24
    }}
}}
"""
KEYS = {
    "/cluster/config/mail/password": "{}",
    "/cluster/secrets/backup": "{}",
    "/cluster/config/mail/login": '{{"user": "nas", "password": "{}", "port": 25}}',
    "/cluster/config/app.yaml": "user: nas\napi_key: {}\nport: 25\n",
    "/cluster/config/app.toml": 'user = "nas"\ntoken = "{}"\n',
    "/cluster/config/database": "postgres://nas:{}@db/nas",
}


class SecretGenerator:
    """Generates secrets and keeps a list of them."""

    def __init__(self) -> None:
        self._random = random.Random(99)
        self.secrets: list[str] = []

    def __call__(self) -> str:
        self.secrets.append(
            "Z" + "".join(self._random.choices(string.ascii_letters + string.digits + "+/", k=14)) + "9"
        )
        return self.secrets[-1]

    def fill(self, text: str) -> str:
        return text.format(*(self() for _ in range(text.replace("{{", "").count("{}"))))


@pytest.fixture
def mint() -> SecretGenerator:
    return SecretGenerator()


def read_pl_output(**texts: str) -> str:
    """Format texts like the output of read.pl."""
    return "".join(f"@{name} {len(text.encode())}\n{text}\n" for name, text in texts.items())


def all_contents(file: Path) -> Iterator[bytes]:
    yield file.read_bytes()
    with closing(RecordingFile(file)) as recording:
        yield json.dumps(dict(recording.metadata)).encode()
        for source, question in recording.requests():
            yield question.encode("utf-8", "surrogateescape")
            for at in recording.change_times(source, question):
                answer = recording.answer_at(source, question, at)
                assert answer is not None
                yield from (answer.body, as_text(answer.body))
        for name in recording.stream_names():
            for piece in recording.read_stream(name, 0.0, float("inf")):
                yield from (piece.data, as_text(piece.data))


def as_text(body: bytes) -> bytes:
    """Remove JSON escaping."""
    return body.replace(b"\\\\", b"\\").replace(b'\\"', b'"').replace(b"\\/", b"/")


def encodings(secret: str) -> Iterator[bytes]:
    raw = secret.encode()
    yield from (raw, raw.hex().encode(), quote(secret, safe="").encode(), zlib.compress(raw)[2:-4])
    yield from (base64.b64encode(b"x" * lead + raw)[(lead * 4 + 2) // 3 + 1 : -4] for lead in range(3))


def record_commands_with_secrets(recorder: Recorder, mint: SecretGenerator) -> None:
    """Record commands with secrets in their arguments, input, output and errors."""
    secret = Secret(mint())
    record = recorder.record_result
    record("nas1", Command(("login", secret)), Result(0, f"welcome, {secret.reveal()}"))
    record("nas1", Command(("login",), stdin_secret=secret), Result(0, f"welcome, {secret.reveal()}"))
    record("nas1", Command(("backup", "--password", mint(), "--api-key=" + mint())), Result(0, ""))
    record("nas1", Command(("sh", "-c", f"DB_PASSWORD={mint()}\nbackup")), Result(0, ""))
    record("nas1", Command(("chpasswd",), stdin=f"nas:{mint()}".encode()), Result(0, ""))
    record(
        "nas1", Command(("cat", "/etc/backup.conf")), Result(0, f"user = nas\npassword = {mint()}\n", f"token={mint()}")
    )
    record("nas1", Command(("env",)), Result(0, f"PATH=/bin\nAWS_SECRET_ACCESS_KEY={mint()}\nSMB_PASS={mint()}\n"))
    record(
        "nas1",
        Command(("docker", "swarm", "join-token")),
        Result(0, f"docker swarm join --token SWMTKN-1-{mint()} nas1"),
    )
    record(
        "nas1",
        Command(("ps", "ax")),
        Result(0, f"  7 ?  S 0:00 mount -t cifs -o user=nas,password={mint()} //a/b /c\n"),
    )
    key = "\n".join(mint() * 4 for _ in range(5))
    pem = f"-----BEGIN PRIVATE KEY-----\n{key}\n-----END PRIVATE KEY-----\n"
    record("nas1", Command(("cat", "key.pem")), Result(0, pem))
    failed = CommandFailed("nas1", f"curl https://nas:{mint()}@db/", 1, f"wrong password: {mint()}", stdout=pem)
    record("nas1", Command(("curl",)), failed)
    recorder.record_link(
        "nas1", LinkInfo(LinkState.LOST, LoginRefused("nas1", f"password={mint()}", hint=f"token: {mint()}"))
    )


def test_recording_contains_no_secrets(tmp_path: Path, mint: SecretGenerator) -> None:
    profile = Profile(
        "office",
        (NodeProfile("nas1", "10.0.0.1", user=mint(), identity_files=(mint(),)),),
        ssh=SshDefaults(user=mint(), identity_files=(mint(),)),
        etcd=EtcdProfile(("https://10.0.0.1:2379",), key=mint(), user=mint()),
    )
    path = tmp_path / "office.nasrec"
    file = RecordingFile.create(path, recording_metadata(profile))
    with closing(Recorder(lambda _now: file)) as recorder:
        record_commands_with_secrets(recorder, mint)
        config = mint.fill(HAPROXY)
        read = read_pl_output(stamp="1.2", file=config, vrrp=mint.fill(KEEPALIVED))
        recorder.record_result("nas1", Command(("perl", "-e", "read\n", "")), Result(0, read))
        state = BalancerState(hosts=(HaproxyNode("nas1", raw_config=config.encode()),))
        recorder.record_answer("balancer", "state", 1, lambda: dump_masked(to_json_data(state)))
        etcd = EtcdRecorder(recorder, None)
        rows = [KeyValue(key.encode(), mint.fill(value).encode(), 1, 1, 1) for key, value in KEYS.items()]
        etcd._on_events(tuple(WatchEvent(EventKind.PUT, kv) for kv in rows))
        etcd.record_call("one key", lambda: KeyValue(b"/cluster/config/mail/password", mint().encode()))
        event = Event(1.0, Severity.WARN, f"token={mint()}", f"password {mint()!r} was refused", "nas1")
        recorder.record_entry(EVENT_STREAM, serialize_batch(EventBatch(1.0, (event,), {})))
        recorder.flush()
    assert len(mint.secrets) > 30
    texts = list(all_contents(path))
    assert sum(text.count(b"***") for text in texts) > 30
    for text in texts:
        found = [secret for secret in mint.secrets if any(form in text for form in encodings(secret))]
        assert found == [], text[:2000]


def test_only_secrets_are_masked_in_service_specs(mint: SecretGenerator) -> None:
    """Secrets are masked in variables (also multi-line), option values, labels and mounts. Secret names are kept."""
    known = spec(
        "auth-token",
        "db:1",
        args=f"--verbose --password {mint()} --port 25 --api-key={mint()}",
        env=("DB_HOST=db", f"DB_PASSWORD=first\n{mint()}", "DB_PASSWORD_FILE=/run/secrets/db"),
        label=(f"backup.password={mint()}", "backup.path=/srv"),
        mount=f'type=volume,source=data,target=/data,"volume-opt=o=username=nas,password={mint()}"',
        secret=("api_key", "db_password"),
    )
    bare = spec("auth-token", "db:1")
    state = DockerState(
        services=(SwarmService("s1", 1, known, bare),), objects=(DockerObject("secret", "t1", "db_password"),)
    )
    written = dump_masked(state)
    assert [secret for secret in mint.secrets if secret.encode() in written] == []
    read = from_json_data(DockerState, json.loads(written))
    hidden = with_flags(
        known,
        args="--verbose --password *** --port 25 --api-key=***",
        env=("DB_HOST=db", "DB_PASSWORD=***", "DB_PASSWORD_FILE=/run/secrets/db"),
        label=("backup.password=***", "backup.path=/srv"),
        mount='type=volume,source=data,target=/data,"volume-opt=o=username=nas,password=***"',
    )
    assert read == replace(state, services=(SwarmService("s1", 1, hidden, bare),))


def test_masked_configuration_still_parses(tmp_path: Path, mint: SecretGenerator) -> None:
    read = read_pl_output(
        stamp="1.2", file=mint.fill(HAPROXY), vrrp=mint.fill(KEEPALIVED), version="HAProxy version 2.6.12"
    )
    masked = json.loads(dump_masked({"stdout": read}))["stdout"]
    assert masked != read
    before, after = (parse_reading("nas1", Result(0, text)) for text in (read, masked))
    assert after.version_marker == before.version_marker == "1.2"
    assert after.host.version == before.host.version == "2.6.12"
    assert parse_balancers(after.host.raw_config) == parse_balancers(before.host.raw_config)
    assert [balancer.name for balancer in parse_balancers(after.host.raw_config)] == ["web"]
    assert after.keepalived.text != before.keepalived.text
    assert b"10.0.0.100/24" in after.keepalived.text


def test_masked_command_can_be_looked_up(tmp_path: Path) -> None:
    """The command is masked in the same way when it is looked up."""
    file = RecordingFile.create(tmp_path / "a.nasrec", {})
    command = Command(("backup", "--password", "hunter2hunter2"))
    with closing(Recorder(lambda _now: file)) as recorder:
        recorder.record_result("nas1", command, Result(0, "done"))
        recorder.flush()
        [(source, question)] = file.requests()
        assert (source, question) == ("nas1", "backup --password ***")
        answer = file.answer_at("nas1", question, float("inf"))
        assert isinstance(answer, RecordedAnswer)
