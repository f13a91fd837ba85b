"""The internal names of a volume do not count as its use, cannot be shared, and keep their permissions."""

import os
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.internal_names import INTERNAL_NAMES
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.nfs.directory import directory_steps
from nasclustergui.subsystems.share.nfs.plans import plan_create_export
from nasclustergui.subsystems.share.nfs.validation import validate_export
from nasclustergui.subsystems.share.samba.steps import directory_step
from nasclustergui.subsystems.share.storage.acl_storage import normalize_path
from tests.support.nfs import BUILDS, SERVING
from tests.support.node_scripts import node_script
from tests.support.platforms import needs_linux
from tests.unit.subsystems.share.test_share_plans import create

NAMES = [pattern.replace("*", "1a2b") for pattern in INTERNAL_NAMES]
CONTENTS = [*(([name], True) for name in NAMES), (NAMES, True), ([*NAMES, ".profile"], False)]
# The scripts see a mount point of root's, and print the changes that need root.
STAND_INS = """
mountpoint() { :; }
stat() { if [ "$2" = %u ]; then echo 0; else echo 0:0 755; fi; }
chgrp() { echo "chgrp $1"; }
chown() { echo "chown $1"; }
"""


def run_on_directory(command: Command, directory: Path, names: list[str]) -> str:
    """Run a command for /srv/gluster/new on a directory with these entries."""
    directory.chmod(0o755)
    for name in names:
        (directory / name).mkdir()
    shell, option, script, *arguments = command.argv
    arguments = [os.fspath(directory.resolve()) if word == "/srv/gluster/new" else word for word in arguments]
    return subprocess.check_output([shell, option, STAND_INS + script, *arguments], text=True, cwd=directory)


@needs_linux("the tools of a node")
@pytest.mark.parametrize(("names", "is_unused"), CONTENTS)
def test_share_of_an_unused_volume_is_made_writable(tmp_path: Path, names: list[str], is_unused: bool) -> None:
    step = directory_step("node1", "/srv/gluster/new", "/srv/gluster/new", ShareSpec("all", "new", common_group=True))
    output = run_on_directory(step.command, tmp_path, names)
    assert ("chgrp users" in output) is is_unused
    assert tmp_path.stat().st_mode & 0o7777 == (0o2775 if is_unused else 0o755)


@needs_linux("the tools of a node")
@pytest.mark.parametrize(("names", "is_unused"), CONTENTS)
def test_export_of_an_unused_volume_is_made_writable(tmp_path: Path, names: list[str], is_unused: bool) -> None:
    (step,) = directory_steps(SERVING, replace(BUILDS, volume="new", directory=""), owner="")
    output = run_on_directory(step.command, tmp_path, names)
    assert ("chown" in output) is is_unused
    assert tmp_path.stat().st_mode & 0o7777 == (0o777 if is_unused else 0o755)


@pytest.mark.parametrize("directory", [*NAMES, "/.trashcan/old", "projects/.snaps"])
def test_internal_directory_is_neither_shared_nor_exported(directory: str) -> None:
    with pytest.raises(InvalidInput, match="cannot be shared"):
        create(directory=directory)
    with pytest.raises(InvalidInput, match="cannot be shared"):
        plan_create_export(SERVING, replace(BUILDS, name="new", directory=directory), "lab")


def test_existing_export_of_the_trash_stays_valid() -> None:
    export = replace(BUILDS, directory=".trashcan")
    assert validate_export(export, is_new=False) == export


def test_names_are_the_users_own_below_the_top() -> None:
    assert create(directory="projects/.meta").steps
    assert normalize_path("projects/.meta") == "projects/.meta"
    assert normalize_path(".meta", is_whole_volume=False) == ".meta"


@pytest.mark.parametrize("name", NAMES)
def test_permissions_of_internal_directories_are_left_alone(name: str) -> None:
    with pytest.raises(InvalidInput):
        normalize_path(name)
    pytest.importorskip("fcntl")
    with node_script("share/permissions", "acl") as acl:
        assert acl.is_internal({"path": "/volume", "mount": "/volume"}, name)
        assert acl.is_internal({"path": "/volume", "mount": "/volume"}, f"team/{name}") is (name == ".snaps")
        assert acl.is_internal({"path": "/volume/team", "mount": "/volume"}, name) is (name == ".snaps")
