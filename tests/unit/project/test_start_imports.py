"""The window and `status` start without importing slow libraries that they do not need yet."""

import subprocess
import sys

import pytest

from tests.support.source import PACKAGE

pytestmark = pytest.mark.extended

DEFERRED_MODULES = ("asyncio", "cryptography", "etcd3", "grpc", "invoke", "lxml", "paramiko", "pyte", "tomlkit", "yaml")
MAX_STATUS_MODULES = 952
UNUSED_BY_STATUS = (
    "machines.block_devices.model",
    "machines.details.model",
    "subsystems.ceph.cephfs.plans",
    "subsystems.ceph.s3.user_plans",
    "subsystems.drbd.steps",
    "subsystems.etcd.access.model",
    "subsystems.etcd.coordination.model",
    "subsystems.etcd.members.plans",
    "subsystems.gluster.bitrot.model",
    "subsystems.gluster.geo_replication.model",
    "subsystems.gluster.heal.model",
    "subsystems.gluster.performance.model",
    "subsystems.gluster.quota.model",
    "subsystems.gluster.snapshots.model",
    "subsystems.k3s.manifests.model",
    "subsystems.scaling.plans",
    "subsystems.share.file_import.model",
)


def test_window_opens_without_the_network_libraries() -> None:
    program = (
        f"import sys, nasclustergui.window.cluster_opener; print([m for m in {DEFERRED_MODULES!r} if m in sys.modules])"
    )
    done = subprocess.run((sys.executable, "-P", "-c", program), capture_output=True, text=True, check=True)
    assert done.stdout.strip() == "[]"


@pytest.fixture(scope="module")
def status_modules() -> set[str]:
    """Return the modules that `status` loads for the demo, which has every subsystem."""
    program = "import sys; from nasclustergui.__main__ import main; main(['--demo', 'status']); print(*sys.modules)"
    done = subprocess.run((sys.executable, "-P", "-c", program), capture_output=True, text=True, check=True)
    assert done.stdout.startswith("Office: ")
    return set(done.stdout.splitlines()[-1].split())


def test_status_needs_neither_qt_nor_numpy_nor_docker_py(status_modules: set[str]) -> None:
    assert not status_modules & {"PySide6", "shiboken6", "numpy", "docker"}


def test_status_loads_a_limited_number_of_modules(status_modules: set[str]) -> None:
    count = sum(name.startswith("nasclustergui.") for name in status_modules)
    assert count <= MAX_STATUS_MODULES, "`python -X importtime` shows what imports the new ones"


@pytest.mark.parametrize("module", UNUSED_BY_STATUS)
def test_status_does_not_load_large_modules_that_it_does_not_use(status_modules: set[str], module: str) -> None:
    assert PACKAGE.joinpath(*module.split(".")).with_suffix(".py").exists()
    assert f"nasclustergui.{module}" not in status_modules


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
