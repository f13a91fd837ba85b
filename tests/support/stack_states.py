"""Helpers for stack tests: read a stack from strings, and build a swarm that runs it."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from nasclustergui.subsystems.docker.compose.read import ComposeStack, read_compose
from nasclustergui.subsystems.docker.model import STACK_LABEL, DockerObject, DockerState, SwarmService
from nasclustergui.subsystems.docker.parse import parse_objects
from tests.support.docker_states import busy


def read_stack(
    text: str,
    *overrides: str,
    files: Mapping[str, bytes] | None = None,
    variables: Mapping[str, str] | None = None,
    docker_version: str = "",
) -> ComposeStack:
    def neighbour(name: str) -> bytes:
        name = name.removeprefix("./")
        if files is None or name not in files:
            raise FileNotFoundError(name)
        return files[name]

    return read_compose(
        text.encode(),
        "wiki",
        variables or {},
        neighbour,
        "/opt/wiki/compose.yml",
        overrides=[(f"/opt/wiki/extra{n}.yml", each.encode()) for n, each in enumerate(overrides, 1)],
        docker_version=docker_version,
    )


def one_service(settings: str = "", rest: str = "") -> str:
    """Return a file whose service "app" has these settings on line 4."""
    return f"services:\n  app:\n    image: wiki:3\n    {settings}\n{rest}"


def swarm_running(stack: ComposeStack | None = None, *objects: DockerObject) -> DockerState:
    services = tuple(SwarmService(f"id-{spec.name}", 1, spec) for spec in stack.services) if stack else ()
    return replace(busy(), services=services, objects=objects)


def api_object(
    kind: str, name: str, node: str = "", labels: Mapping[str, str] | None = None, **raw: Any
) -> DockerObject:
    """Return an object of the stack, parsed from Docker's API format."""
    api_spec = {"Name": name, "Labels": {STACK_LABEL: "wiki", **(labels or {})}, **raw}
    described = {"ID": name, "Spec": api_spec} if kind in ("secret", "config") else {"Id": name, **api_spec}
    (thing,) = parse_objects(kind, [described], node)
    return thing
