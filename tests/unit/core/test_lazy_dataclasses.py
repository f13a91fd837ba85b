"""Dataclasses of the package behave as usual although their methods are compiled on first use."""

from __future__ import annotations

import inspect
import sys
from dataclasses import FrozenInstanceError, replace
from typing import Any

import pytest

import nasclustergui.core

SOURCE = """
from dataclasses import dataclass, field

@dataclass(frozen=True, order=True, slots={slots})
class Disk:
    device: str
    size: int = 0
    labels: tuple = field(default_factory=tuple, repr=False)

class Partition(Disk):
    pass
"""


@pytest.fixture(params=[False, True], ids=["dict", "slots"])
def classes(request: pytest.FixtureRequest) -> dict[str, Any]:
    namespace: dict[str, Any] = {"__name__": nasclustergui.core.__name__}
    exec(compile(SOURCE.format(slots=request.param), "example", "exec", dont_inherit=True), namespace)
    return namespace


def test_generated_methods_work(classes: dict[str, Any]) -> None:
    disk = classes["Disk"]("sda", 1)
    assert repr(disk) == "Disk(device='sda', size=1)"
    assert {disk} == {replace(disk)}
    assert disk < replace(disk, size=2)
    with pytest.raises(FrozenInstanceError):
        disk.size = 2
    with pytest.raises(FrozenInstanceError):
        del disk.size


def test_signature_is_available_before_the_first_call(classes: dict[str, Any]) -> None:
    assert list(inspect.signature(classes["Disk"]).parameters) == ["device", "size", "labels"]


def test_first_use_through_a_subclass_compiles_the_method_of_the_base(classes: dict[str, Any]) -> None:
    assert classes["Partition"]("sda1") == classes["Partition"]("sda1")
    assert inspect.isfunction(vars(classes["Disk"])["__eq__"])
    assert "__eq__" not in vars(classes["Partition"])


@pytest.mark.skipif(sys.version_info >= (3, 13), reason="later versions compile all methods at once")
def test_unused_methods_are_not_compiled(classes: dict[str, Any]) -> None:
    assert not inspect.isfunction(vars(classes["Disk"])["__eq__"])
