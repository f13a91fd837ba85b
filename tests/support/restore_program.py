"""The restore program, with folders in place of mounts."""

import os
import sys
from contextlib import contextmanager
from importlib import import_module
from pathlib import Path

import pytest

from nasclustergui.core.resources import bundled_path


class LocalNode:
    def __init__(self, saved: Path, folder: Path, job: str) -> None:
        self.saved = saved
        self.volume = folder / "volume"
        self.volume.mkdir()
        self.status_file = folder / ".meta/graphs/active/data-client-1/private"
        self.status_file.with_name("subvolumes").mkdir(parents=True)
        self.status_file.with_name("type").write_text("protocol/client")
        self.status_file.write_text("connected = 1\n")
        self.log_file = folder / "log"
        self.log_file.touch()
        self.job = job
        self._client = import_module("nascluster_node.volume_mount").VolumeMount(folder, self.log_file)

    @contextmanager
    def mounted(self, volume, snapshot="", *, writable=False):
        top = os.open(self.saved if snapshot else self.volume, os.O_RDONLY)
        try:
            yield import_module("restore_mounts").Mount(top, volume, self._client)
        finally:
            os.close(top)

    def ask(self, command: str, **arguments) -> dict:
        defaults = dict(volume="data", target="data", job=self.job, point="latest", search="", limit=0, time=0)
        return import_module("restore_main").answer(command, defaults | arguments)

    def restore(self, *paths: str, overwrite=False, meanwhile=lambda: None, **options) -> dict:
        chosen = dict(paths=list(paths), overwrite=overwrite, **options)
        preview = self.ask("preview", **chosen, directory="", label="then")
        if "cause" in preview:
            return preview
        meanwhile()
        return preview | self.ask(
            "restore", **chosen, destinations=preview["destinations"], max_replaced=preview["replaced"]
        )

    def write(self, path: str) -> Path:
        file = self.volume / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text("new")
        return file


def local_node(saved: Path, folder: Path, monkeypatch: pytest.MonkeyPatch, job: str = "") -> LocalNode:
    monkeypatch.syspath_prepend(bundled_path("restore"))
    monkeypatch.syspath_prepend(bundled_path("node"))
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    node = LocalNode(saved, folder, job)
    monkeypatch.setattr("restore_main.mounted", node.mounted)
    monkeypatch.setattr("restore_main.RUN_DIRECTORY", str(folder))
    return node
