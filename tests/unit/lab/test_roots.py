"""The cache of the lab's root file systems, with a fake mmdebstrap."""

import sys

import pytest

if sys.platform != "linux":
    pytest.skip("the lab needs Linux", allow_module_level=True)

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from tests.lab import roots
from tests.lab.paths import LabError
from tests.lab.roots import NodeOS
from tests.lab.spec import Spec


def test_a_failed_build_is_discarded_and_concurrent_callers_share_the_next(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    builds: list[Path] = []

    def bootstrap(_packages: object, target: Path, _lock: int, *, suite: str) -> None:
        builds.append(target)
        target.mkdir()
        (target / f"build{len(builds)}").touch()
        if len(builds) == 1:
            raise LabError("no mirror")

    monkeypatch.setattr(roots, "CACHE", tmp_path)
    monkeypatch.setattr(roots, "bootstrap", bootstrap)
    with pytest.raises(LabError, match="no mirror"):
        roots.ensure_root(NodeOS.DEBIAN13)
    with ThreadPoolExecutor(4) as pool:
        (root,) = set(pool.map(roots.ensure_root, [NodeOS.DEBIAN13] * 4))
    assert [file.name for file in root.iterdir()] == ["build2"]
    assert len(builds) == 2


def test_the_variable_selects_the_system_unless_the_lab_names_one(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(roots.OS_VARIABLE, "debian13")
    assert Spec("lab").system_root.parent == roots.CACHE
    assert Spec("lab", os="host").system_root == Path("/")
    with pytest.raises(LabError, match="use host or debian13"):
        Spec("lab", os="debian99")
