"""The window and `status` start without importing slow libraries that they do not need yet."""

from __future__ import annotations

import subprocess
import sys

import pytest

from tests.support.source import PACKAGE

pytestmark = pytest.mark.extended

DEFERRED_MODULES = ("asyncio", "cryptography", "etcd3", "grpc", "invoke", "lxml", "paramiko", "pyte", "tomlkit", "yaml")


def test_window_opens_without_the_network_libraries() -> None:
    program = (
        f"import sys, nasclustergui.window.cluster_opener; print([m for m in {DEFERRED_MODULES!r} if m in sys.modules])"
    )
    done = subprocess.run((sys.executable, "-P", "-c", program), capture_output=True, text=True, check=True)
    assert done.stdout.strip() == "[]"


def test_status_needs_neither_qt_nor_numpy_nor_docker_py() -> None:
    program = (
        "import sys; from nasclustergui.__main__ import main; main(['--demo', 'status']); "
        "print([name for name in ('PySide6', 'shiboken6', 'numpy', 'docker') if name in sys.modules])"
    )
    done = subprocess.run((sys.executable, "-P", "-c", program), capture_output=True, text=True, check=True)
    assert done.stdout.splitlines()[-1] == "[]"


def test_commands_and_subsystems_load_no_qt() -> None:
    paths = (file.relative_to(PACKAGE.parent).with_suffix("").parts for file in sorted(PACKAGE.rglob("*.py")))
    modules = [".".join(path).removesuffix(".__init__") for path in paths if {"cli", "subsystem"} & set(path)]
    assert "nasclustergui.subsystems.consul.subsystem" in modules
    program = (
        "import importlib, sys\n"
        "for name in sys.argv[1:]:\n"
        "    importlib.import_module(name)\n"
        "    assert not {'PySide6', 'shiboken6'} & sys.modules.keys(), f'{name} loads Qt'\n"
    )
    subprocess.run((sys.executable, "-P", "-c", program, *modules), check=True)


def test_first_paint_does_not_load_openssl() -> None:
    program = "import sys, nasclustergui.app; print([name for name in ('_hashlib', '_ssl') if name in sys.modules])"
    done = subprocess.run((sys.executable, "-P", "-c", program), capture_output=True, text=True, check=True)
    assert done.stdout.strip() == "[]"


def test_registry_loads_no_plans_and_nothing_of_subsystems_that_a_cluster_may_lack() -> None:
    program = "import sys; from nasclustergui import registry; registry.subsystems(); print(*sys.modules)"
    done = subprocess.run((sys.executable, "-P", "-c", program), capture_output=True, text=True, check=True)
    loaded = [name.split(".")[2:] for name in done.stdout.split() if name.startswith("nasclustergui.subsystems.")]
    optional = ("balancer", "ceph", "consul", "drbd", "k3s", "share")
    assert [parts for parts in loaded if parts[0] in optional and parts[1:] not in ([], ["subsystem"])] == []
    assert [parts for parts in loaded if "plans" in parts] == []
