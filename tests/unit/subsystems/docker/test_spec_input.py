"""Parsing service settings from user input in the syntax of Docker's own options, and reporting invalid lines."""

from random import Random

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.docker.flags import FORM_FLAGS
from nasclustergui.subsystems.docker.model import ServiceSpec
from nasclustergui.subsystems.docker.spec import form_values, spec_from_input
from tests.support.docker_specs import random_spec, spec

PLAIN = spec("web", "nginx:1")
FULL = spec(
    "web",
    "10.0.0.9:5000/shop/web:2",
    digest="sha256:" + "a" * 64,
    replicas=3,
    entrypoint="/bin/sh -c 'echo hello; exec web'",
    args="--verbose ''",
    env=("A=1", "EMPTY=", "URL=http://x/?a=b,c"),
    label=("com.docker.stack.namespace=shop", "empty="),
    container_label="a=b=c",
    publish=("53/udp", "8080:80", "published=443,target=443,protocol=tcp,mode=host"),
    mount=(
        "type=bind,source=/data/web,target=/srv,readonly",
        "type=tmpfs,target=/tmp,tmpfs-size=64",
        "type=volume,target=/anonymous",
        "type=volume,source=cache,target=/cache",
        "type=volume,source=v,target=/v,readonly,volume-nocopy=true,volume-driver=local",
    ),
    network=("backend", "name=front,alias=www,alias=web"),
    secret=("key", "source=key,target=tls.key,uid=33,mode=0400"),
    config="source=conf,target=/etc/web.conf",
    constraint=("node.labels.disk==ssd", "node.role != manager"),
    placement_pref="spread=node.labels.rack",
    replicas_max_per_node=2,
    limit_cpu="1.5",
    limit_memory="512M",
    reserve_cpu="0.25",
    reserve_memory=1000,
    health_cmd="curl -f localhost || exit 1",
    health_interval="1m30s",
    health_timeout="2.5s",
    health_start_period="1m",
    health_retries=4,
    restart_condition="on-failure",
    restart_delay="0s",
    restart_max_attempts=3,
    restart_window="2m",
    update_parallelism=0,
    update_delay="10s",
    update_failure_action="rollback",
    update_monitor="0.5s",
    update_max_failure_ratio="0.25",
    update_order="start-first",
    endpoint_mode="dnsrr",
    cap_add=("CHOWN", "NET_ADMIN"),
    hostname="web",
)


@pytest.mark.parametrize("one", [PLAIN, FULL, spec("all", "agent:1", mode="global")])
def test_form_values_round_trip(one: ServiceSpec) -> None:
    fields = form_values(one)
    assert spec_from_input(fields) == one
    assert spec_from_input(fields, one) == one
    assert fields.keys() == FORM_FLAGS.keys()


def test_form_uses_short_syntax_and_omits_unset_values() -> None:
    fields = form_values(FULL)
    assert fields["publish"] == ("53/udp", "8080:80", "published=443,target=443,protocol=tcp,mode=host")
    assert fields["mount"][:2] == ("/data/web:/srv:ro", "type=tmpfs,target=/tmp,tmpfs-size=64")
    assert fields["secret"] == ("key", "source=key,target=tls.key,uid=33,mode=0400")
    shown = {name: text for name, text in form_values(PLAIN).items() if text and not name.startswith(("up", "roll"))}
    assert shown == {
        "name": "web",
        "image": "nginx:1",
        "mode": "replicated",
        "replicas": "1",
        "restart-condition": "any",
        "restart-delay": "5s",
        "endpoint-mode": "vip",
    }


@pytest.mark.parametrize(
    ("text", "ports"),
    [
        ("80", "80"),
        ("8080:80", "8080:80"),
        ("53:53/udp", "53:53/udp"),
        ("8000-8001:80-81", "8000:80 8001:81"),
        ("8000-8001:80", "8000:80 8001:80"),
        ("published=8080,target=80", "8080:80"),
        ("target=80,mode=host,protocol=udp", "published=0,target=80,protocol=udp,mode=host"),
    ],
)
def test_ports(text: str, ports: str) -> None:
    assert " ".join(spec_from_input({"publish": [text]}, PLAIN)["publish"]) == ports


@pytest.mark.parametrize(
    ("text", "mount"),
    [
        ("/data:/srv", "type=bind,source=/data,target=/srv"),
        ("data:/srv:ro", "type=volume,source=data,target=/srv,readonly"),
        ("data:/srv:rw", "type=volume,source=data,target=/srv"),
        ("type=bind,src=/data,dst=/srv,readonly", "type=bind,source=/data,target=/srv,readonly"),
        ("source=data,destination=/srv,ro=false", "type=volume,source=data,target=/srv"),
        (
            'type=volume,target=/srv,"volume-opt=o=addr=10.0.0.1,rw"',
            'type=volume,target=/srv,"volume-opt=o=addr=10.0.0.1,rw"',
        ),
    ],
)
def test_mounts(text: str, mount: str) -> None:
    found = spec_from_input({"mount": text}, PLAIN)
    assert found["mount"] == (mount,)
    assert spec_from_input(form_values(found)) == found


@pytest.mark.parametrize(
    ("name", "texts"),
    [
        ("name", ["a b", "-a", "a-", "ä", "a" * 64]),
        ("image", ["nginx 1", "--privileged;", "nginx@sha256:1"]),
        ("replicas", ["-1", "many", "1.5", "²"]),
        ("publish", ["x:80", "80:", "8000-8002:80-81", "70000:80", "0", "80-79", "mode=hosts,target=1", "mode=host"]),
        ("publish", ["127.0.0.1:80:80", "[::1]:80:80", "target=80,publish=1", "80/icmp"]),
        ("mount", ["/data", "./data:/srv", "data:srv", "a:/b:z", "type=disk,target=/a", "source=/a", ":/a"]),
        ("secret", ["source=a,mode=9", "target=a", "a=b"]),
        ("network", ["alias=a", "name=a,b=c"]),
        ("constraint", ["node.role=manager", "disk==ssd", "node.role=="]),
        ("env", ["PASSWORD hunter2", "=x"]),
        ("limit-memory", ["much", "-1", "1e400G"]),
        ("limit-cpu", ["-1", "nan", "inf", "."]),
        ("update-delay", ["soon", "10 s", "-5s"]),
        ("entrypoint", ["'a"]),
        ("restart-condition", ["always"]),
    ],
)
def test_invalid_input_is_reported_with_field(name: str, texts: list[str]) -> None:
    for text in texts:
        with pytest.raises(InvalidInput) as caught:
            spec_from_input({name: text}, PLAIN)
        assert caught.value.field == name, text
        assert "hunter2" not in str(caught.value)


def test_invalid_line_is_reported_with_line_number() -> None:
    with pytest.raises(InvalidInput, match=r"^Line 3, “80:x”: use the form “8080:80”\.$"):
        spec_from_input({"publish": ["81:81", "", "80:x"]}, PLAIN)


def test_service_needs_name_and_image() -> None:
    for name, fields in {"name": {"image": "nginx"}, "image": {"name": "web"}}.items():
        with pytest.raises(InvalidInput) as caught:
            spec_from_input(fields)
        assert caught.value.field == name


def test_empty_input_resets_setting() -> None:
    assert spec_from_input({**dict.fromkeys(FORM_FLAGS, ""), "name": "web", "image": "nginx:1"}, FULL) == PLAIN


def test_digest_is_dropped_when_image_changes() -> None:
    assert spec_from_input({"replicas": "4"}, FULL).digest == FULL.digest
    assert spec_from_input({"image": "nginx:2"}, FULL).digest == ""
    pinned = "nginx:2@sha256:" + "b" * 64
    assert spec_from_input({"image": pinned}, FULL).image == pinned


def test_secrets_are_masked_and_preserved() -> None:
    known = PLAIN.with_setting("env", "A=1", "DB_PASSWORD=hunter2\nand more", "MOTD=a\nb", "URL=http://me:hunter2@x/")
    fields = form_values(known)
    env = known["env"]
    assert fields["env"] == ("A=1", "DB_PASSWORD=***", "MOTD=a␤b", "URL=http://me:***@x/")
    assert spec_from_input(fields, known) == known
    assert spec_from_input({"env": [*fields["env"], "B=1"]}, known)["env"] == (env[0], "B=1", *env[1:])
    assert spec_from_input({"env": ["DB_PASSWORD=new"]}, known)["env"] == ("DB_PASSWORD=new",)
    with pytest.raises(InvalidInput, match="enter the secret again"):
        spec_from_input({"env": ["URL=http://me:***@y/"]}, known)


@pytest.mark.parametrize("seed", range(50))
def test_every_service_can_be_edited(seed: int) -> None:
    one = random_spec(Random(seed), "web")
    assert spec_from_input(form_values(one), one) == one


def test_last_value_for_name_wins() -> None:
    assert spec_from_input({"env": ["B=1", "A=1", "B=2"]}, PLAIN)["env"] == ("A=1", "B=2")
    assert spec_from_input({"label": ["b=1", "a", "b=2"]}, PLAIN)["label"] == ("a=", "b=2")


def test_command_line_options_can_be_pasted() -> None:
    pasted = {"publish": ["-p 8080:80 \\", "--publish=81:81"], "env": ['-e "MOTD=a  b"'], "mount": ["-v /a:/b:ro"]}
    found = spec_from_input(pasted, PLAIN)
    assert (found["publish"], found["env"]) == (("8080:80", "81:81"), ("MOTD=a  b",))
    assert found["mount"] == ("type=bind,source=/a,target=/b,readonly",)


def test_durations_and_sizes() -> None:
    typed = {"health-cmd": "None", "update-delay": "1h1m1.5s", "restart-delay": "7", "limit-cpu": "0,5"}
    found = spec_from_input(typed, PLAIN)
    assert [found.value(flag) for flag in typed] == ["none", "61m1.5s", "7s", "0.5"]


def test_disabled_health_check_drops_its_timings() -> None:
    found = spec_from_input({"health-cmd": "none"}, FULL)
    assert [flag for flag in found.by_flag if flag.startswith("health-")] == ["health-cmd"]


def test_global_service_ignores_replica_count() -> None:
    assert spec_from_input({"mode": "global"}, FULL).replicas == 1
