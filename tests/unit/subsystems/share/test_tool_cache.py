"""Reusing the output of Samba's tools. `lab/share_reading_cost` has the real CTDB."""

import os
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from nasclustergui.core.resources import resource_text

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="runs a script for the nodes")


class Tool:
    """Stands in for a tool whose output is the number of its runs. `source` is what it depends on."""

    def __init__(self, directory: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.runs = 0
        self.status = 0
        self.source: object = "first"
        self.source_after_run: object = None
        monkeypatch.setitem(sys.modules, "samba_tools", SimpleNamespace(run_all=self._run_all))
        self.module: dict = {}
        exec(resource_text("share", "samba_cache.py"), self.module)
        self.module.update(DIRECTORY=str(directory / "readings"), CTDB_SOCKET=str(directory / "missing"))

    def _run_all(self, **lines: str) -> dict:
        self.runs += len(lines)
        self.source = self.source_after_run or self.source
        return {name: {"status": self.status, "stdout": self.runs} for name in lines}

    def read(self, *, max_age: float = 600, is_reusable: bool = True) -> int:
        read_sources = lambda: {"tool": self.source}  # noqa: E731
        return self.module["run_changed"](read_sources, lambda _all: is_reusable, tool=("tool", max_age))["tool"][
            "stdout"
        ]


@pytest.fixture
def tool(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Tool:
    return Tool(tmp_path, monkeypatch)


def test_output_is_reused_until_its_source_changes_or_it_is_old(tool: Tool) -> None:
    assert [tool.read(), tool.read()] == [1, 1]
    tool.source = "second"
    assert [tool.read(), tool.read(), tool.read(max_age=0)] == [2, 2, 3]
    assert os.stat(tool.module["DIRECTORY"]).st_mode & 0o777 == 0o700


def test_failure_and_unsettled_output_are_not_reused(tool: Tool) -> None:
    tool.status = 1
    assert [tool.read(), tool.read()] == [1, 2]
    tool.status = 0
    assert [tool.read(is_reusable=False), tool.read()] == [3, 4]


def test_output_is_not_kept_if_the_source_changed_meanwhile(tool: Tool) -> None:
    tool.source_after_run = "second"
    tool.read()
    tool.source = "first"
    assert tool.read() == 2


def test_without_an_answer_from_ctdb_the_tool_runs(tool: Tool) -> None:
    tool.read()
    tool.source = tool.module["ctdb_state"]()
    assert [tool.read(), tool.read()] == [2, 3]


def test_damaged_or_unwritable_store_is_ignored(tool: Tool, tmp_path: Path) -> None:
    tool.read()
    (tmp_path / "readings" / "samba-tool").write_bytes(b"")
    assert tool.read() == 2
    tool.module["DIRECTORY"] = str(tmp_path / "readings" / "samba-tool" / "below-a-file")
    assert [tool.read(), tool.read()] == [3, 4]
