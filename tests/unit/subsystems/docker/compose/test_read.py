"""Compose files: how Docker interprets them, what it rejects or ignores, and the plans that deploy them."""

import json
import random
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace

import pytest
import yaml

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.subsystems.docker.compose import plans, read
from nasclustergui.subsystems.docker.compose.limits import MAX_FILE_BYTES
from nasclustergui.subsystems.docker.compose.read import ComposeStack, read_compose
from nasclustergui.subsystems.docker.model import DockerObject, DockerState, ServiceSpec, SwarmService
from tests.support.compose_files import FILES, read_sibling_file
from tests.support.docker_specs import spec
from tests.support.docker_states import busy

EMPTY = replace(busy(), services=(), objects=())
STACK_VOLUME_LABEL = "volume-label=com.docker.stack.namespace=shop"


def stack(said: str | bytes, **variables: str) -> ComposeStack:
    raw = said.encode() if isinstance(said, str) else said
    return read_compose(raw, "shop", variables, read_sibling_file, "/home/me/shop/compose.yml")


def specs(name: str) -> dict[str, ServiceSpec]:
    return {one.name: one for one in stack(FILES[name]).services}


def service(more: str) -> str:
    return f"services:\n  web:\n    image: web:1\n    {more}\n"


# ---- Interpretation


def test_short_syntax() -> None:
    web = specs("short")["shop_web"]
    assert web.value("args") == "serve --title 'My shop' --price '5 $'"
    assert web["publish"] == ("7000:7000/udp", "7001:7001/udp", "8081:80", "9000")
    assert web["mount"] == (
        "type=bind,source=/var/log,target=/logs,readonly",
        f"type=volume,source=shop_cache,target=/cache,volume-nocopy=true,{STACK_VOLUME_LABEL}",
        f"type=volume,source=shop_data,target=/srv,{STACK_VOLUME_LABEL}",
        "type=volume,target=/scratch",
    )
    assert web["env"] == ("EMPTY=", "MODE=live", "TEXT=a=b")
    assert web["container-label"] == ("com.docker.stack.namespace=shop", "shop.flag=", "shop.name=web")
    assert web["label"] == ("com.docker.stack.image=web:1", "com.docker.stack.namespace=shop")
    assert (web["network"], web.stack) == (("name=shop_default,alias=web",), "shop")


def test_long_syntax() -> None:
    web = specs("long")["shop_web"]
    assert web.value("entrypoint") == "/bin/web"
    assert web["publish"] == ("443", "published=8082,target=80,protocol=tcp,mode=host")
    bind, memory, volume = web["mount"]
    assert bind == "type=bind,source=/var/log,target=/logs,readonly,bind-propagation=rslave"
    assert memory == "type=tmpfs,target=/fast,tmpfs-size=1048576"
    driver = ("volume-driver=local", "volume-label=keep=yes", "volume-opt=device=tmpfs", "volume-opt=type=tmpfs")
    assert {"volume-nocopy=true", STACK_VOLUME_LABEL, *driver} < {*volume.split(",")}


def test_yaml_anchors_and_merge_keys() -> None:
    one, two = specs("anchors").values()
    for each in (one, two):
        policy = [each.value(f"restart-{flag}") for flag in ("condition", "delay", "max-attempts", "window")]
        assert policy == ["on-failure", "5s", "3", "2m"]
    assert (one.replicas, two.replicas, two.image) == (1, 2, "web:2")
    assert two.value("user") == "1000:1000"
    assert (one.value("log-driver"), one["log-opt"]) == ("json-file", ("max-file=3", "max-size=10m"))


def test_variables_come_from_environment_and_dotenv() -> None:
    found = stack(FILES["variables"], FROM_OUTSIDE="here", COUNT="5", TAG="2")
    (web,) = found.services
    assert (web.image, web.replicas) == ("web:2", 5)
    assert (web.value("hostname"), web.value("tty")) == ("shop", "true")
    assert web["env"] == (
        "DATA=/data/shop",
        "FROM_OUTSIDE=here",
        "NUMBER=18",
        "PRICE=5 $",
        "SHARE=1.5",
        "TIME=12:30",
    )
    assert found.unset_variables == ()


def test_networks() -> None:
    found = specs("networks")
    back = "name=shared-back,alias=web"
    front = "name=shop_front,alias=shop,alias=store,alias=web"
    assert found["shop_web"]["network"] == (back, front)
    assert found["shop_alone"]["network"] == ("name=shop_default,alias=alone",)


def test_file_based_secrets_and_configs() -> None:
    found = stack(FILES["contents"])
    (web,) = found.services
    key = "source=shop_key,target="
    assert web["secret"] == (f"{key}key", f"{key}tls.key,uid=33,gid=33,mode=0400")
    assert web["config"] == ("source=site-1,target=/etc/site.conf",)
    assert (found.merged_config["secrets"]["key"]["data"], found.merged_config["configs"]["site"]["data"]) == (
        b"s3cret key\n",
        b"listen 80\n",
    )
    assert "s3cret" not in repr(found)


def test_policies_and_limits() -> None:
    web, quiet = specs("policies").values()
    assert {flag: value for flag, value in web.settings if "label" not in flag} == {
        "name": "shop_web",
        "image": "web:1",
        "replicas": "3",
        "stop-grace-period": "1m30s",
        "network": "name=shop_default,alias=web",
        "health-cmd": "exec true",
        "health-interval": "1m",
        "health-timeout": "1.5s",
        "health-start-period": "0.5s",
        "health-retries": "5",
        "endpoint-mode": "dnsrr",
        "limit-cpu": "0.5",
        "limit-memory": "50M",
        "limit-pids": "100",
        "reserve-cpu": "0.1",
        "reserve-memory": "20M",
        "update-parallelism": "2",
        "update-delay": "10s",
        "update-failure-action": "rollback",
        "update-monitor": "20s",
        "update-order": "start-first",
        "rollback-delay": "1s",
        "rollback-max-failure-ratio": "0.5",
    }
    assert "shop.kind=front" in web["label"]
    assert [quiet.value(f) for f in ("health-cmd", "restart-condition", "restart-max-attempts")] == [
        "none",
        "on-failure",
        "4",
    ]


def test_placement() -> None:
    agent, spread = specs("placement").values()
    assert (agent.mode, agent["constraint"]) == ("global", ("node.labels.disk!=slow", "node.platform.os == linux"))
    assert spread["placement-pref"] == ("spread=node.labels.rack", "spread=node.labels.row")
    assert spread.value("replicas-max-per-node") == "1"


def test_environment_overrides_env_file() -> None:
    assert specs("env_file")["shop_web"]["env"] == ("LEVEL=4", "MODE=live")


def test_kernel_settings() -> None:
    web = specs("kernel")["shop_web"]
    assert (web["cap-add"], web["cap-drop"]) == (("CAP_NET_ADMIN", "CAP_SYS_TIME"), ("ALL",))
    assert (web["ulimit"], web["host"]) == (
        ("nofile=20000:40000", "nproc=65535:65535"),
        ("db:10.0.0.5", "other:10.0.0.6"),
    )


# ---- Differences from docker compose


def test_ignored_keys_are_reported_with_line() -> None:
    remarks = dict(stack(FILES["ignored"]).warnings)
    assert [*remarks] == [3, 5, 6, 8, 9, 10, 13]
    assert "127.0.0.1" in remarks[8]
    assert "/home/me/shop/site" in remarks[9]
    assert "deploy.restart_policy.condition: none" in remarks[13]


def test_unset_variables_are_listed() -> None:
    assert stack(service("hostname: $HOST_A${HOST_B}${HOST_C-c}")).unset_variables == ("HOST_A", "HOST_B")


def test_quotes_in_env_file_are_kept() -> None:
    raw = service("env_file: quoted.env").encode()
    found = read_compose(raw, "shop", {}, lambda name: b"A='b'\n" if name == "quoted.env" else b"")
    assert found.services[0]["env"] == ("A='b'",)
    assert [line for line, _text in found.warnings] == [4]


def test_syntax_variants() -> None:
    """A comment ends a command, hosts may use "=", and an empty DNS server is ignored."""
    (web,) = stack(service("command: \"serve 'a # b' x#y # all\"\n    extra_hosts: ['db=::1']\n    dns: ''")).services
    assert (web.value("args"), web["host"], web["dns"]) == ("serve 'a # b' 'x#y'", ("db:::1",), ())


# ---- Rejected files


@pytest.mark.parametrize(
    ("said", "line", "why"),
    [
        ("services:\n\tweb:\n", 2, "tab"),
        ("services:\n  web: {image: a\n  b: c\n", 3, "Invalid YAML"),
        ("services: {a: {image: a\0}}", 1, "character"),
        ("services:\n  web: {image: a}\n  web: {image: b}\n", 3, "twice"),
        ("name: shop\nservices: {}\n", 1, "when it is deployed"),
        ("version: '2.4'\nservices: {}\n", 1, "version"),
        ("just text", 1, "a mapping"),
        ("", 0, "a mapping"),
        (service("imgae: x"), 4, "Did you mean “image”?"),
        (service("profiles: [a]"), 4, "profiles"),
        (service("depends_on: {db: {condition: service_healthy}}"), 4, "a list"),
        (service("deploy: {replicas: '3'}"), 4, "integer, without quotes"),
        (service("deploy: {resources: {limits: {cpus: 0.5}}}"), 4, "quotes"),
        (service("deploy: {resources: {limits: {memory: much}}}"), 4, "512M"),
        (service("environment: {A: true}"), 4, "quotes"),
        (service("healthcheck: {interval: 10}"), 4, "quotes"),
        (service('healthcheck: {interval: "10"}'), 4, "1m30s"),
        (service("tty: maybe"), 4, "true or false"),
        (service("ports: ['eighty']"), 4, "8080:80"),
        (service("volumes: ['a:/b:ro:x']"), 4, "/srv"),
        (service("dns: [a, a]"), 4, "without duplicates"),
        (service("env_file: nowhere"), 4, "nowhere"),
        (service("hostname: ${NAME:?say who}"), 4, "say who"),
        (service("hostname: a$ b"), 4, "$$"),
        (service('command: "a \'b"'), 4, "balanced quotes"),
        (service("environment: A=1"), 4, "a list"),
        (service("cap_add: NET_ADMIN"), 4, "a list"),
        (service("expose: 80"), 4, "a list"),
        (service("ports: ['80:80', '80:80']"), 4, "without duplicates"),
        (service("volumes: [{type: bind, target: /srv}]"), 4, "source"),
        (service("volumes: [{source: data, target: /srv}]"), 4, "type"),
        (service("deploy: {replicas: -1}"), 4, "non-negative"),
        (service("restart: sometimes"), 4, "no | always | unless-stopped | on-failure."),
        (service("env_file: exported.env"), 4, "“export A” in exported.env contains whitespace"),
        ("version: 3.8\nservices: {}\n", 1, "quotes"),
        ("version: '3.20'\nservices: {}\n", 1, "must be 3."),
    ],
)
def test_errors_have_line_number(said: str, line: int, why: str) -> None:
    with pytest.raises(InvalidInput) as error:
        stack(said)
    assert str(error.value).startswith(f"Line {line}: " if line else "“")
    assert why in str(error.value)


def test_all_errors_are_listed() -> None:
    with pytest.raises(InvalidInput) as error:
        stack(service("tty: 3\n    init: 4"))
    assert [line[:7] for line in error.value.details.splitlines()] == ["Line 4:", "Line 5:"]


def test_oversized_input_is_rejected_quickly() -> None:
    bomb = "x-a: &a0 [1, 2]\n" + "".join(f"x-{n}: &a{n} [{f'*a{n - 1}, ' * 9}]\n" for n in range(1, 12))
    many = "services:\n" + "".join(f"  s{n}: {{image: a}}\n" for n in range(read.MAX_ENTRIES + 1))
    for said in (bomb, many, "[" * 300_000 + "]" * 300_000, "#" * (MAX_FILE_BYTES + 1), "a: &a [*a]"):
        with pytest.raises(InvalidInput):
            stack(said)


@pytest.mark.parametrize(
    ("more", "why"),
    [
        ("networks: [nowhere]", "“nowhere” is not defined under “networks”"),
        ("networks: [near]\nnetworks: {near: {driver: bridge}}", "Line 5: Services cannot use"),
        ("deploy: {mode: global, replicas: 3}", "Line 4: A global service"),
        ("volumes: ['nowhere:/srv']", "“nowhere” is not defined under “volumes”"),
    ],
)
def test_what_docker_would_reject_is_caught_in_plan(more: str, why: str) -> None:
    found = stack(service(more))
    assert found.services
    with pytest.raises(InvalidInput, match=why):
        plans.plan_deploy(busy(), found, "lab")


# ---- Encodings and formats

FILE_FORMATS: dict[str, Callable[[str], bytes]] = {
    "with a mark": lambda said: said.encode("utf-8-sig"),
    "on Windows": lambda said: said.replace("\n", "\r\n").encode(),
    "as UTF-16": lambda said: said.encode("utf-16"),
    "without a last line end": lambda said: said.rstrip().encode(),
    "with blanks at the ends": lambda said: said.replace("\n", "  \n").encode(),
    "with comments": lambda said: ("# ours\n" + said.replace(":\n", ":  # more\n", 1)).encode(),
    "as JSON": lambda said: json.dumps(yaml.safe_load(said)).encode(),
}


@pytest.mark.parametrize("name", sorted({*FILES} - {"variables", "text"}))
@pytest.mark.parametrize("way", FILE_FORMATS)
def test_encoding_and_formatting_do_not_change_meaning(name: str, way: str) -> None:
    assert stack(FILE_FORMATS[way](FILES[name])).services == stack(FILES[name]).services


def test_damaged_files_are_read_or_rejected() -> None:
    rng = random.Random(7)
    for _turn in range(400):
        said = [*rng.choice([*FILES.values()])]
        for _change in range(rng.randint(1, 4)):
            at = rng.randrange(len(said))
            said[at : at + rng.choice((0, 1, 9))] = rng.choice(
                ("", " ", "\n", ":", "{", "]", "$", "*a", "!x ", "0x", "- ", "null")
            )
        with suppress(InvalidInput):
            assert stack("".join(said)).name == "shop"


# ---- Plans


def deployed(found: ComposeStack) -> DockerState:
    return replace(busy(), services=tuple(SwarmService(f"id-{one.name}", 1, one) for one in found.services))


def plan_commands(plan: Plan) -> list[str]:
    return [str(step.command) for step in plan.steps]


def consequence_text(plan: Plan) -> str:
    return "\n".join(f"{line.title}: {line.text}" for line in plan.consequences)


def sent_file(plan: Plan) -> dict[str, object]:
    """Return the file that is sent to Docker."""
    (raw,) = (step.command.stdin for step in plan.steps if "deploy" in step.command.argv)
    return json.loads(raw)  # type: ignore[no-any-return]


def test_remarks_appear_in_plan() -> None:
    found = stack(service('ports: ["127.0.0.1:8081:80"]\n    hostname: $HOST_A'))
    first, second, *_more = (line.title for line in plans.plan_deploy(EMPTY, found, "lab").consequences)
    assert first == "Variable HOST_A has no value."
    assert "on all addresses of all nodes, not only on 127.0.0.1" in second


def test_new_stack_creates_its_secrets_and_configs() -> None:
    plan = plans.plan_deploy(EMPTY, stack(FILES["contents"]), "lab")
    secret, config, deploy = plan.steps
    assert secret.command.argv[:3] == ("docker", "secret", "create")
    assert secret.command.argv[-2:] == ("shop_key", "-")
    assert {"--label=com.docker.stack.namespace=shop", "--label=of=shop"} <= {*secret.command.argv}
    assert (secret.command.stdin, config.command.argv[-2]) == (b"s3cret key\n", "site-1")
    assert str(deploy.command).endswith("--with-registry-auth --resolve-image changed shop")
    assert (deploy.background_task, deploy.driver_args["services"]) == ("service", "shop_web")
    assert sent_file(plan)["secrets"] == {"key": {"external": True, "name": "shop_key"}}
    assert "s3cret" not in repr(plan)


@pytest.mark.parametrize("name", FILES)
def test_sent_file_is_equivalent_to_source(name: str) -> None:
    """The sent file needs no variables or other files, and is parsed by the same rules."""
    found = stack(FILES[name])
    raw = next(
        step for step in plans.plan_deploy(replace(busy(), services=()), found, "lab").steps if step.background_task
    )

    def nothing(name: str) -> bytes:
        raise FileNotFoundError(name)

    again = read_compose(raw.command.stdin, "shop", {}, nothing)
    assert again.services == found.services
    assert (again.deploy_errors, again.unset_variables) == ((), ())


def test_only_changed_services_are_sent() -> None:
    found = stack(FILES["networks"])
    state = deployed(found)
    assert {change.kind for change in plans.compare_stack(state, found)} == {"same"}
    with pytest.raises(AlreadyInEffect):
        plans.plan_deploy(state, found, "lab")
    changed = stack(FILES["networks"].replace("alone:\n    image: web:1", "alone:\n    image: web:2"))
    (change,) = (change for change in plans.compare_stack(state, changed) if change.kind != "same")
    assert (change.service, change.kind, change.differences) == (
        "shop_alone",
        "changed",
        (("Image", "web:1", "web:2"),),
    )
    plan = plans.plan_deploy(state, changed, "lab")
    assert [*sent_file(plan)["services"]] == ["alone"]  # type: ignore[call-overload]
    assert "Image: web:1 → web:2" in consequence_text(plan)


def test_orphaned_services_are_removed_only_with_prune() -> None:
    state = deployed(stack(FILES["networks"]))
    found = stack(service("networks: {shared: }") + "networks: {shared: }\n")
    assert [change.kind for change in plans.compare_stack(state, found)] == ["changed", "gone", "gone"]
    assert "left running: shop_db, shop_alone" in consequence_text(plans.plan_deploy(state, found, "lab"))
    plan = plans.plan_deploy(state, found, "lab", prune=True)
    assert plan_commands(plan)[0] == "docker service rm shop_db shop_alone"


def test_secret_with_new_content_needs_new_name() -> None:
    found = stack(FILES["contents"])
    things = []
    for words in (step.command.argv for step in plans.plan_deploy(EMPTY, found, "lab").steps[:2]):
        labels = (word.removeprefix("--label=").partition("=")[::2] for word in words if word.startswith("--label="))
        things.append(DockerObject(words[1], words[-2], words[-2], labels=tuple(labels)))
    assert len(plans.plan_deploy(replace(EMPTY, objects=tuple(things)), found, "lab").steps) == 1
    unknown = tuple(replace(each, labels=()) for each in things)
    assert "“site-1” is left unchanged" in consequence_text(
        plans.plan_deploy(replace(EMPTY, objects=unknown), found, "lab")
    )
    other = read_compose(FILES["contents"].encode(), "shop", {"TAG": "1"}, lambda _name: b"other")
    with pytest.raises(NameTaken) as error:
        plans.plan_deploy(replace(EMPTY, objects=tuple(things)), other, "lab")
    assert "shop_key-2" in error.value.hint


def test_conflicts_are_detected_in_advance() -> None:
    twice = service("ports: ['8070:80']") + "  two: {image: 'web:1', ports: ['8070:80']}\n"
    with pytest.raises(NameTaken, match="8070"):
        plans.plan_deploy(busy(), stack(twice), "lab")
    alone = replace(busy(), services=(SwarmService("x", 1, spec("shop_web")),))
    with pytest.raises(NameTaken, match="outside the stack"):
        plans.plan_deploy(alone, stack(service("")), "lab")
    with pytest.raises(NotFound, match="lost"):
        plans.plan_deploy(busy(), stack(service("networks: [lost]") + "networks: {lost: {external: true}}"), "lab")


def test_whole_stack_is_rolled_back() -> None:
    old, new, never = (
        SwarmService(
            name,
            1,
            spec(f"shop_{name}", f"web:{n}", label="com.docker.stack.namespace=shop"),
            updated_at=n,
        )
        for n, name in enumerate(("old", "new", "never"))
    )
    changed = tuple(replace(each, previous_spec=each.spec.with_setting("image", "web:0")) for each in (old, new))
    plan = plans.plan_stack_rollback(replace(busy(), services=(*changed, never)), "shop", "lab")
    assert plan_commands(plan) == [f"docker service rollback --detach shop_{name}" for name in ("new", "old")]
    assert "shop_never is left unchanged" in consequence_text(plan)
    assert "Image: web:1 → web:0" in consequence_text(plan)
    with pytest.raises(NotFound):
        plans.plan_stack_rollback(busy(), "shop", "lab")


def test_removing_stack_lists_what_is_lost() -> None:
    plan = plans.plan_stack_remove(busy(), "shop", "lab")
    assert plan.risk is Risk.DESTRUCTIVE
    assert "deleted: shop_key" in consequence_text(plan)
    assert "Volumes are kept" in consequence_text(plan)
    with pytest.raises(NotFound):
        plans.plan_stack_remove(busy(), "nowhere", "lab")
