"""Converting service specs to and from Docker's API and command line. tests/lab checks them against a real daemon."""

from dataclasses import replace
from random import Random

import pytest

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.docker.commands import docker
from nasclustergui.subsystems.docker.container_conversion import spec_from_container
from nasclustergui.subsystems.docker.flags import normalize_image
from nasclustergui.subsystems.docker.model import ServiceSpec
from nasclustergui.subsystems.docker.spec import create_arguments, differences, spec_from_api, update_arguments
from tests.support.docker_specs import random_spec, spec, with_flags

WEB = spec("web", "shop/web:1", env=("A=1", "DB_PASSWORD=hush hush"), publish="8080:80")


def test_default_service_needs_minimal_arguments():
    assert create_arguments(spec("web", "nginx:latest")) == ("--name", "web", "nginx:latest")


def test_equal_specs_need_no_change():
    for seed in range(50):
        service_spec = random_spec(Random(seed), "web")
        assert update_arguments(service_spec, replace(service_spec, digest="sha256:1")) == ()
        assert differences(service_spec, service_spec) == ()


@pytest.mark.parametrize(
    ("now", "words"),
    [
        ({"image": "shop/web:2"}, "--image shop/web:2"),
        ({"replicas": 3}, "--replicas 3"),
        ({"env": "B=2"}, "--env-rm A --env-rm DB_PASSWORD --env-add B=2"),
        ({"publish": "8081:80"}, "--publish-rm 80 --publish-add 8081:80"),
        ({"health_cmd": "none", "health_interval": "5s"}, "--no-healthcheck"),
        ({"cap_add": "CAP_CHOWN", "tty": "true"}, "--tty=true --cap-add RESET --cap-add CAP_CHOWN"),
        ({"log_driver": "local", "log_opt": "a=b"}, "--log-driver local --log-opt a=b"),
    ],
)
def test_update_arguments_contain_only_differences(now, words):
    assert " ".join(update_arguments(WEB, with_flags(WEB, **now))) == words


def test_immutable_setting_change_is_rejected():
    with pytest.raises(InvalidInput, match="Mode"):
        update_arguments(WEB, WEB.with_setting("mode", "global"))
    two = WEB.with_setting("publish", "8080:80", "8081:80")
    with pytest.raises(InvalidInput, match="8080:80"):
        update_arguments(two, WEB)


def test_environment_secrets_stay_off_command_line():
    command = docker("service", "create", *create_arguments(WEB))
    assert "hush" not in command.unmasked_command_line()
    assert "--env A=1 --env DB_PASSWORD shop/web:1" in str(command)
    assert command.stdin_with_secret() == b"DB_PASSWORD='hush hush'\n"
    assert docker("service", "create", *create_arguments(WEB.with_setting("env", "A=1"))).argv[0] == "docker"


def test_other_secrets_are_masked():
    words = create_arguments(with_flags(WEB, args="--password=hush", env="URL=http://me:hush@db/"))
    assert [isinstance(word, Secret) for word in words[-1:]] == [True]
    assert "hush" not in str(docker(*words))


def test_differences_are_formatted_for_display():
    now = with_flags(
        WEB,
        env=("A=2", "DB_PASSWORD=other"),
        limit_cpu="0.5",
        mount="type=bind,source=/data/web,target=/srv,readonly",
        update_delay="1m30s",
    )
    assert [tuple(each) for each in differences(WEB, now)] == [
        ("Environment", "A=1, DB_PASSWORD=***", "A=2, DB_PASSWORD=***"),
        ("Mounts", "", "/data/web:/srv:ro"),
        ("Limits", "CPUs 0", "CPUs 0.5"),
        ("Update policy", "delay 0s", "delay 1m30s"),
    ]


def test_new_service_lists_only_explicit_settings():
    """Docker's defaults and the stack labels are not listed."""
    own = "com.docker.stack.namespace=shop"
    mount = f"type=volume,source=shop_data,target=/data,volume-label={own}"
    new = spec("shop_web", "web:1", replicas=2, container_label=(own, "team=a"), mount=mount)
    found = {each.setting: each[1:] for each in differences(ServiceSpec.from_settings({"name": ["shop_web"]}), new)}
    assert found == {
        "Image": ("", "web:1"),
        "Replicas": ("", "2"),
        "Mounts": ("", "shop_data:/data"),
        "Container labels": ("", "team=a"),
    }


def test_spec_is_parsed_from_api():
    raw = {
        "Name": "web",
        "Labels": {"com.docker.stack.namespace": "shop"},
        "TaskTemplate": {
            "ContainerSpec": {
                "Image": "shop/web:1@sha256:abc",
                "Env": ["B=2", "A=1"],
                "Mounts": [{"Type": "volume", "Source": "v", "Target": "/v", "VolumeOptions": {"Labels": {"a": "b"}}}],
                "Hosts": ["10.0.0.5 db store"],
                "Secrets": [{"SecretName": "key", "SecretID": "1", "File": {"Name": "k", "UID": "0", "Mode": 256}}],
                "Isolation": "default",
            },
            "Networks": [{"Target": "n1", "Aliases": ["web"]}],
            "ForceUpdate": 2,
            "Runtime": "container",
        },
        "Mode": {"Replicated": {"Replicas": 2}},
    }
    assert spec_from_api(raw, {"n1": "front"}) == spec(
        "web",
        "shop/web:1",
        replicas=2,
        env=("A=1", "B=2"),
        label="com.docker.stack.namespace=shop",
        mount="type=volume,source=v,target=/v,volume-label=a=b",
        network="name=front,alias=web",
        secret="source=key,target=k,mode=0400",
        host=("db:10.0.0.5", "store:10.0.0.5"),
    )


def test_image_names_are_normalized_like_docker():
    names = ["nginx", "docker.io/library/nginx:1", "registry:5000/web", "web@sha256:abc"]
    assert [*map(normalize_image, names)] == ["nginx:latest", "nginx:1", "registry:5000/web:latest", "web@sha256:abc"]


ID = "0123456789abcdef"
IMAGE = {"Env": ["PATH=/bin"], "Cmd": ["serve"], "Entrypoint": ["/run.sh"], "Labels": {"made": "by"}, "WorkingDir": "/"}
CONTAINER = {
    "Id": ID,
    "Name": "/web",
    "Config": {**IMAGE, "Image": "shop/web", "Hostname": ID[:12], "Env": ["PATH=/bin", "A=1"], "Tty": False},
    "HostConfig": {
        "PortBindings": {"80/tcp": [{"HostIp": "127.0.0.1", "HostPort": "8080"}], "53/udp": None},
        "RestartPolicy": {"Name": "unless-stopped", "MaximumRetryCount": 0},
        "LogConfig": {"Type": "json-file", "Config": {}},
        "NanoCpus": 5 * 10**8,
        "Memory": 2**29,
        "Privileged": True,
        "IpcMode": "private",
        "ExtraHosts": ["db:10.0.0.5"],
        "CapAdd": ["CAP_NET_ADMIN"],
        "Tmpfs": {"/run": ""},
    },
    "Mounts": [{"Type": "bind", "Source": "/data/web", "Destination": "/srv", "RW": False}],
    "NetworkSettings": {"Networks": {"shop": {}}},
}


def test_container_is_converted_to_spec():
    found, caveats = spec_from_container(CONTAINER, IMAGE)
    assert found == spec(
        "web",
        "shop/web:latest",
        env="A=1",
        publish="8080:80",
        mount=("type=bind,source=/data/web,target=/srv,readonly", "type=tmpfs,target=/run"),
        limit_cpu="0.5",
        limit_memory="512M",
        cap_add="CAP_NET_ADMIN",
        host="db:10.0.0.5",
    )
    assert caveats == (
        "Services do not support these options: --privileged.",
        "The container's ports are published only on 127.0.0.1; "
        "a service publishes them on all addresses of all nodes.",
        "The new service is not attached to these networks: shop. "
        "Containers that reach this container by name there must be migrated too.",
        "These directories may be missing on other nodes: /data/web.",
    )


def test_custom_entrypoint_keeps_its_arguments():
    config = {**CONTAINER["Config"], "Entrypoint": ["/bin/sh"], "Cmd": ["serve"]}
    found, _caveats = spec_from_container({**CONTAINER, "Config": config}, IMAGE)
    assert (found.value("entrypoint"), found.value("args")) == ("/bin/sh", "serve")
