"""Imports the Python scripts that run on the nodes, and logs them in to a Consul on loopback."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.resources import bundled_path
from nasclustergui.subsystems.consul.membership.login import node_rules
from tests.support.consul_cluster import ConsulCluster


@contextmanager
def node_script(folder: str, name: str) -> Iterator[Any]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(sys, "dont_write_bytecode", True)
        patch.syspath_prepend(bundled_path("node"))
        patch.syspath_prepend(bundled_path("cluster_store"))
        patch.syspath_prepend(bundled_path(folder))
        try:
            yield import_module(name)
        finally:
            for module in ("cluster_store", *(path.stem for path in bundled_path(folder).glob("*.py"))):
                sys.modules.pop(module, None)


def consul_store(consul: ConsulCluster, folder: Path, node: str, token: str = "") -> Any:
    """Return a store within `node_script`, by default with the narrow token that the application gives that node."""
    token = token or consul.api().create_token(node_rules(node, agent="node1"))
    settings = folder / f"{node}.env"
    settings.write_text(f"CONSUL_HTTP_ADDR=http://127.0.0.1:{consul.port()}\nCONSUL_HTTP_TOKEN={token}\n")
    return import_module("cluster_store").ConsulStore(str(settings))
