"""Commands that report on bricks wait for the brick status, because no later poll would deliver it."""

from argparse import Namespace
from importlib import import_module
from types import SimpleNamespace
from typing import Any

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.model import GlusterState
from tests.recorded import pools


@pytest.mark.parametrize(
    ("module", "function", "words"),
    [
        ("heal", "run", {"form": ["diagnose"]}),
        ("clients", "clients", {}),
        ("quorum", "quorum", {"words": []}),
    ],
)
def test_commands_wait_for_brick_status(module: str, function: str, words: dict[str, Any]) -> None:
    def patient(_job: Job) -> GlusterState:
        return pools.state(pools.volume())

    def hasty(_job: Job) -> GlusterState:
        raise AssertionError("brick states would be missing after a moment")

    gluster = SimpleNamespace(pool=SimpleNamespace(read_full_state=patient), read=hasty)
    session = SimpleNamespace(nodes=SimpleNamespace(connect_all=lambda: None), require_manager=lambda _service: gluster)
    run = getattr(import_module(f"nasclustergui.subsystems.gluster.{module}.cli"), function)
    with pytest.raises(InvalidInput, match="Volume “nosuch” does not exist"):
        run(session, Namespace(name="nosuch", json=True, **words))
