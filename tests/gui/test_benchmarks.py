"""Every benchmark that needs no lab still runs, at a tiny size. The figures are not checked."""

import sys

import pytest

from tests.bench.__main__ import names, needs_lab
from tests.bench.local_sshd import SSHD
from tests.bench.smoke import assert_runs_at_tiny_size

pytestmark = [
    pytest.mark.extended,
    pytest.mark.skipif(sys.platform != "linux", reason="the benchmarks are written for Linux"),
]


@pytest.mark.parametrize("name", [name for name in names() if not needs_lab(name)])
def test_benchmark_runs(name: str) -> None:
    if name == "ssh" and SSHD is None:
        pytest.skip("needs OpenSSH")
    assert_runs_at_tiny_size(name)
