"""The window and `status` start without importing slow libraries that they do not need yet."""

from __future__ import annotations

import subprocess
import sys

DEFERRED_MODULES = ("asyncio", "cryptography", "etcd3", "grpc", "invoke", "lxml", "paramiko", "pyte", "tomlkit", "yaml")


def test_window_opens_without_the_network_libraries() -> None:
    program = (
        f"import sys, nasclustergui.window.cluster_opener; print([m for m in {DEFERRED_MODULES!r} if m in sys.modules])"
    )
    done = subprocess.run((sys.executable, "-P", "-c", program), capture_output=True, text=True, check=True)
    assert done.stdout.strip() == "[]"


def test_status_needs_neither_numpy_nor_docker_py() -> None:
    program = (
        "import sys; from nasclustergui.__main__ import main; main(['--demo', 'status']); "
        "print([name for name in ('numpy', 'docker') if name in sys.modules])"
    )
    done = subprocess.run((sys.executable, "-P", "-c", program), capture_output=True, text=True, check=True)
    assert done.stdout.splitlines()[-1] == "[]"


def test_first_paint_does_not_load_openssl() -> None:
    program = "import sys, nasclustergui.app; print([name for name in ('_hashlib', '_ssl') if name in sys.modules])"
    done = subprocess.run((sys.executable, "-P", "-c", program), capture_output=True, text=True, check=True)
    assert done.stdout.strip() == "[]"
