"""Compose files: numbers, variables, newer Docker versions, override files, and the saved source."""

import copy
import json
import random
from contextlib import suppress
from typing import Any

import pytest
import yaml

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.docker.compose.plans import plan_deploy
from nasclustergui.subsystems.docker.compose.read import ComposeStack, service_spec
from nasclustergui.subsystems.docker.compose.sent_file import decode_file, encode_file, services_file
from tests.support.compose_files import FILES, SIBLING_FILES
from tests.support.stack_states import one_service, read_stack, swarm_running

KEY = "secrets: {key: {external: true}}\n"


def remarks(stack: ComposeStack) -> str:
    return "\n".join(map(str, stack.warnings))


def sent_file(stack: ComposeStack) -> dict[str, Any]:
    return decode_file(encode_file(services_file(stack, [spec.name for spec in stack.services])))


@pytest.mark.parametrize("mode", ["0o640", "0640", "416", "0x1a0", "'${MODE:-416}'", "'${MODE:-0o640}'"])
def test_file_mode_spellings(mode: str) -> None:
    stack = read_stack(one_service(f"secrets: [{{source: key, mode: {mode}}}]", KEY))
    assert stack.services[0]["secret"] == ("source=key,target=key,mode=0640",)


def test_octal_mode_in_variable_gets_remark() -> None:
    stack = read_stack(one_service("secrets: [{source: key, mode: '${MODE:-0640}'}]", KEY))
    assert "Write 0o640" in remarks(stack)


@pytest.mark.parametrize(
    ("settings", "flag", "value"),
    [
        ("deploy: {rollback_config: {max_failure_ratio: '${R:-.25}'}}", "rollback-max-failure-ratio", "0.25"),
        ("deploy: {update_config: {max_failure_ratio: 1e-1}}", "update-max-failure-ratio", "0.1"),
        ("ulimits: {memlock: '${LOCK:--1}'}", "ulimit", "memlock=-1:-1"),
        ("tty: ${TTY:-y}", "tty", "true"),
        ("environment: {COMMIT: 12e345, N: 1_000}", "env", "COMMIT=12e345"),
    ],
)
def test_numbers_and_booleans(settings: str, flag: str, value: str) -> None:
    assert read_stack(one_service(settings)).services[0].value(flag) == value


@pytest.mark.parametrize(("value", "result"), [("${A:-${B}}", "a}"), ("$A-logs", "a"), ("${UNSET:-$B}", "$B")])
def test_line_that_compose_reads_differently_gets_remark(value: str, result: str) -> None:
    stack = read_stack(one_service(f"hostname: {value}"), variables={"A": "a", "B": "b"})
    assert stack.services[0].value("hostname") == result
    assert remarks(stack).startswith("Line 4: “docker compose” would give this line a different value.")


def test_plain_references_get_no_remark() -> None:
    assert read_stack(one_service("hostname: ${A}-x${U:-d}$$$A"), variables={"A": "a"}).warnings == ()


NEWER = one_service(
    """healthcheck: {test: "true", start_interval: 3s}
    oom_score_adj: -200
    networks: {default: {driver_opts: {mtu: 1400}}}
    volumes: [{type: volume, source: pages, target: /pages, volume: {subpath: de}}]""",
    "volumes: {pages: {external: true}}\n",
)


@pytest.mark.parametrize(
    ("version", "schema", "ignored"),
    [
        ("", "3.9", [4, 5, 6, 7]),
        ("20.10.24+dfsg1", "3.9", [4, 5, 6, 7]),
        ("26.1.5+dfsg1", "3.12", [5, 6, 7]),
        ("27.3.1", "3.13", [5, 7]),
        ("28.0.0", "3.13", []),
    ],
)
def test_newer_keys_depend_on_docker_version(version: str, schema: str, ignored: list[int]) -> None:
    stack = read_stack(NEWER, docker_version=version)
    assert [remark.line for remark in stack.warnings] == ignored
    assert sent_file(stack)["version"] == schema
    assert ("subpath" in json.dumps(sent_file(stack))) == (7 not in ignored)
    assert ("The container gets the whole volume." in remarks(stack)) == (7 in ignored)


def test_newer_keys_are_compared() -> None:
    (app,) = read_stack(NEWER, docker_version="28.5.2").services
    assert app["mount"] == ("type=volume,source=pages,target=/pages,volume-subpath=de",)
    assert app["network"] == ("name=wiki_default,alias=app,driver-opt=mtu=1400",)
    assert (app.value("health-start-interval"), app.value("oom-score-adj")) == ("3s", "-200")


@pytest.mark.parametrize("mode", ["replicated-job", "global-job"])
def test_jobs_need_docker_23(mode: str) -> None:
    text = one_service(f"deploy: {{mode: {mode}}}")
    assert read_stack(text, docker_version="23.0.1").services[0].mode == mode
    with pytest.raises(InvalidInput, match=r"Line 4: .*requires Docker 23 .*20\.10\.24"):
        read_stack(text, docker_version="20.10.24")


def test_dollar_signs_in_keys_and_odd_line_breaks_reach_docker_unchanged() -> None:
    stack = read_stack(one_service('labels: {"a$b": "c$$d\\x85e"}'))
    raw = encode_file(services_file(stack, ["wiki_app"]))
    assert yaml.safe_load(raw)["services"]["app"]["labels"] == {"a$b": "c$$d\x85e"}


# ---- Override files


def merged(base: str, override: str, flag: str, rest: str = "") -> tuple[str, ...]:
    return read_stack(one_service(base, rest), f"services:\n  app:\n    {override}\n").services[0][flag]


@pytest.mark.parametrize(
    ("base", "override", "flag", "result"),
    [
        ("", "image: wiki:4", "image", ("wiki:4",)),
        ("command: a b", "command: [c]", "args", ("c",)),
        ("environment: [A=1, B=2]", "environment: {B: 3, C: 4}", "env", ("A=1", "B=3", "C=4")),
        ("dns: 10.0.0.1", "dns: [10.0.0.2, 10.0.0.1]", "dns", ("10.0.0.1", "10.0.0.2")),
        (
            "ports: ['80:80', '53:53/udp', 90]",
            "ports: ['80:81', '53:53']",
            "publish",
            ("53:53", "53:53/udp", "80:81", "90"),
        ),
        ("volumes: ['/a:/data:ro']", "volumes: ['./b:/data']", "mount", ("type=bind,source=/opt/wiki/b,target=/data",)),
        ("deploy: {replicas: 3}", "deploy: {replicas: 0}", "replicas", ("0",)),
        ("deploy: {replicas: 3}", "deploy: {labels: [a=b]}", "replicas", ("3",)),
        ("healthcheck: {test: old}", "healthcheck: {test: new}", "health-cmd", ("new",)),
        ("logging: {driver: a, options: {x: 1}}", "logging: {options: {y: 2}}", "log-opt", ("x=1", "y=2")),
        ("logging: {driver: a, options: {x: 1}}", "logging: {driver: b}", "log-opt", ()),
        (
            "networks: {default: {aliases: [a]}}",
            "networks: {default: {aliases: [b]}}",
            "network",
            ("name=wiki_default,alias=b,alias=app",),
        ),
        ("cap_add: [NET_ADMIN]", "cap_add: [ALL]", "cap-add", ("ALL",)),
        ("ulimits: {nofile: 5}", "ulimits: {nofile: {soft: 0, hard: 2}}", "ulimit", ("nofile=0:2",)),
    ],
)
def test_override_merge_rules(base: str, override: str, flag: str, result: tuple[str, ...]) -> None:
    assert merged(base, override, flag) == result


def test_ineffective_override_is_reported_with_its_file() -> None:
    stack = read_stack(one_service("read_only: true"), "services:\n  app:\n    read_only: false\n")
    assert stack.services[0].value("read-only") == "true"
    assert remarks(stack).startswith("extra1.yml: Line 3: “read_only” keeps its earlier value")


def test_files_complement_each_other_and_definitions_are_replaced_whole() -> None:
    base = "services: {app: {secrets: [key], networks: [back]}}\nsecrets: {key: {file: missing}}\n"
    second = "services: {app: {image: 'wiki:3'}, db: {image: 'db:1'}}\nnetworks: {back: {internal: true}}\n"
    stack = read_stack(base, second, "secrets: {key: {file: real}}\nnetworks: {back: }\n", files={"real": b"x"})
    assert stack.deploy_errors == ()
    assert [spec.name for spec in stack.services] == ["wiki_app", "wiki_db"]
    assert stack.merged_config["secrets"]["key"]["data"] == b"x"
    assert "internal" not in stack.merged_config["networks"]["back"]


@pytest.mark.parametrize("override", ["services:\n  app: {imgae: x}\n", "services:\n\tapp:\n"])
def test_error_names_override_file(override: str) -> None:
    with pytest.raises(InvalidInput, match=r"^extra2\.yml: Line 2: "):
        read_stack(one_service(), "services: {}", override)


# ---- The saved source


def test_secret_variables_are_saved_by_name_only() -> None:
    settings = """environment: {DB_PASSWORD: $P, URL: 'pg://app:${U}@db/x', MODE: $API_TOKEN, SIZE: $SIZE}
    command: [serve, --token, $T, $VIA]"""
    variables = {"P": "pw-one", "U": "pw-two", "T": "pw-three", "API_TOKEN": "pw-four", "SIZE": "large", "IDLE": "x"}
    source = read_stack(one_service(settings), files={".env": b"VIA=1\n"}, variables=variables).source
    assert source.variables == {"SIZE": "large"}
    assert set(source.secret_variables) == {"P", "U", "T", "API_TOKEN"}


# ---- Limits and properties


@pytest.mark.parametrize(
    "settings",
    [
        "command: '\"" + "\\" * 5000 + "'",
        "command: " + "x" * 200_000,
        "stop_grace_period: " + "1" * 100_000 + "x",
        "deploy: {replicas: " + "9" * 5000 + "}",
        "deploy: {replicas: !!int many}",
        "deploy: {update_config: {max_failure_ratio: .nan}}",
        "ports: [" + ", ".join(f"'{n}-60000'" for n in range(1, 200)) + "]",
    ],
    ids=lambda settings: settings[:30],
)
def test_excessive_values_are_rejected(settings: str) -> None:
    with pytest.raises(InvalidInput):
        read_stack(one_service(settings))


ODD_VALUES = [
    None,
    "",
    0,
    -1,
    2**70,
    1.5,
    True,
    "x",
    "$A",
    "0s",
    "a:b",
    [],
    [None],
    ["CMD-SHELL"],
    [[]],
    {},
    {"a": None},
]


def mutated(document: Any, rng: random.Random) -> Any:
    """Return the document with one value, at any depth, replaced by a value of another type."""
    if not isinstance(document, dict | list) or not document or rng.random() < 0.12:
        return copy.deepcopy(rng.choice(ODD_VALUES))
    changed = copy.copy(document)
    key = rng.choice(list(document) if isinstance(document, dict) else range(len(document)))
    changed[key] = mutated(document[key], rng)
    return changed


@pytest.mark.extended
def test_mutated_files_are_rejected_or_sent_unchanged() -> None:
    rng = random.Random(30)
    documents = [yaml.safe_load(text) for name, text in FILES.items() if name != "contents"] + [yaml.safe_load(NEWER)]
    planned = 0
    for _turn in range(700):
        document = rng.choice(documents)
        texts = [yaml.safe_dump(mutated(document, rng)) for _file in range(rng.randint(1, 2))]
        with suppress(InvalidInput):
            stack = read_stack(*texts, files=SIBLING_FILES, docker_version=rng.choice(["20.10.24", "28.5.2"]))
            plan_deploy(swarm_running(), stack, "lab")
            file = sent_file(stack)
            assert tuple(service_spec(file, key, "wiki") for key in file["services"]) == stack.services
            planned += 1
    assert planned > 40


@pytest.mark.parametrize("name", sorted(set(FILES) - {"contents"}))
def test_file_that_overrides_itself_changes_nothing(name: str) -> None:
    assert (
        read_stack(FILES[name], FILES[name], files=SIBLING_FILES).services
        == read_stack(FILES[name], files=SIBLING_FILES).services
    )
