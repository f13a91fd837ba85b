"""Run the import program on a standalone NAS, where a plain folder takes the place of the volume."""

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.machines.programs.catalog import FILE_IMPORT
from nasclustergui.subsystems.share.file_import.model import (
    FileImport,
    ImportDestination,
    ImportPermissions,
    ImportRun,
    ImportSpec,
)
from nasclustergui.subsystems.share.file_import.validation import parse_source
from tests.bench.watched_lab import checkout_of
from tests.lab.standalone_nas import StandaloneNas

STATE = "/var/lib/nascluster-import/test"
_LAUNCHER = """
import contextlib, os, pathlib, sys, types
sys.path.insert(0, sys.argv.pop(1))
exec(sys.argv.pop(1))
try:
    from nascluster_node import volume_mount
except ImportError:  # An earlier release
    from nascluster_backup import volume_mount
mount = types.SimpleNamespace(directory=pathlib.Path("/srv/data"), require_complete=lambda: None)
volume_mount.mount_volume = lambda *arguments, **options: contextlib.nullcontext(mount)
from nascluster_import.main import main
main()
"""


def program_files_of(commit: str) -> dict[str, str]:
    """Return the program of an earlier commit, for `ImportProgram.install`."""
    with checkout_of(commit) as folder:
        if folder is None:
            pytest.skip("the repository lacks the earlier commit")
        code = "import json, nasclustergui.machines.programs.catalog as c; print(json.dumps(c.FILE_IMPORT.files()))"
        environment = os.environ | {"PYTHONPATH": str(folder)}
        return json.loads(subprocess.check_output([sys.executable, "-Pc", code], env=environment))


class ImportProgram:
    """A new import of all files of `old` into those of `new`, over SSH and with the source's permissions."""

    def __init__(self, old: StandaloneNas, new: StandaloneNas) -> None:
        self._nas = new
        self._library = new.directory / "program"
        self.install(FILE_IMPORT.files())
        new.run("rm", "-rf", STATE)
        self.call("prepare")
        new.sh(f"cd {old.directory}; cp known_hosts password {STATE}/credentials; cp key {STATE}/credentials/ssh_key")
        source = parse_source(f"root@{old.address}:/srv/data/office")
        self._spec = ImportSpec("office", source, ImportPermissions.SOURCE)
        self.configure(destination=ImportDestination("files", "office", "/srv/data", has_windows_acls=True))

    def install(self, files: Mapping[str, str]) -> None:
        """Replace the program with these texts, which are keyed by their paths on a node."""
        shutil.rmtree(self._library, ignore_errors=True)
        for path, text in files.items():
            file = self._library / Path(path).relative_to(FILE_IMPORT.paths[0])
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text)

    def configure(self, **changes: object) -> None:
        self._spec = replace(self._spec, **changes)
        self._nas.run("sh", "-c", f'printf %s "$0" >{STATE}/settings.json', json.dumps(to_json_data(self._spec)))

    def call(self, action: str, *options: str, before: str = "") -> str:
        """`before` is Python code that runs first in the program's process."""
        return self._nas.run(
            "python3", "-ISBXutf8", "-c", _LAUNCHER, str(self._library), before, action, "test", *options
        )

    def status(self) -> FileImport:
        return from_json_data(FileImport, json.loads(self.call("status"))[0])

    def run(self, kind: str, *options: str, before: str = "") -> ImportRun:
        self.call(kind, *options, before=before)
        return self.status().runs[-1]

    def findings(self, kind: str, *options: str, before: str = "") -> dict[str, str]:
        """Run to the end, and return the kind of each finding by its path."""
        run = self.run(kind, *options, before=before)
        assert run.state == "ended", run
        return {item["path"]: item["kind"] for item in self.report(kind)}

    def report(self, kind: str) -> list[dict[str, str]]:
        return list(map(json.loads, self.call("report", f"--of={kind}").splitlines()))
