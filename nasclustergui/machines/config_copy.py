"""Copy a service's configuration files from one node to another, through this workstation's memory."""

import posixpath
import re
from base64 import b64decode, b64encode
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import PurePosixPath

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.files import file_content_postcondition, replace_file_command, replace_file_step
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node

_LINK = "link"
_CREATE_FOLDERS = 'while [ $# -gt 0 ]; do [ -d "$4" ] || install -d -m "$1" -o "$2" -g "$3" "$4" || exit; shift 4; done'


@dataclass(frozen=True)
class ConfigFile:
    """A file or folder. For a symbolic link, `mode` is "link" and `text` is its target."""

    path: str
    text: str = field(default="", repr=False)
    mode: str = "600"
    user: str = "root"
    group: str = "root"
    is_folder: bool = False

    @property
    def content(self) -> bytes:
        return self.text.encode("utf-8", "surrogateescape")

    @property
    def owner(self) -> str:
        return f"{self.user}:{self.group}"

    @property
    def is_secret(self) -> bool:
        is_world_readable = self.mode.endswith(("4", "5", "6", "7"))
        return bool(self.text) and not is_world_readable

    def owned_by(self, user: str, group: str) -> ConfigFile:
        """Give it to this account unless it is root's, since a new machine lacks the other accounts."""
        return replace(
            self, user="root" if self.user == "root" else user, group="root" if self.group == "root" else group
        )


def read_files(node: Node, paths: Iterable[str], job: Job) -> dict[str, ConfigFile]:
    """Read files with their folders, and folders with their contents. Missing ones are left out. Raises NasError."""
    return _read(node, "read.sh", paths, job)


def read_config_files(node: Node, paths: Iterable[str], job: Job) -> dict[str, ConfigFile]:
    """Read only the files at or below these absolute paths, except those that a package installs as they are."""
    files = _read(node, "read_config.sh", (path for path in paths if path.startswith("/")), job)
    # A key may rely on the mode of its directory, which is not copied.
    return {
        path: replace(file, mode=f"{file.mode[:-1]}0") if "PRIVATE KEY" in file.text else file
        for path, file in files.items()
    }


def _read(node: Node, script: str, paths: Iterable[str], job: Job) -> dict[str, ConfigFile]:
    roots = sorted({posixpath.normpath(path) for path in paths})
    if not roots:
        return {}
    command = shell(load_compact_script("files", script), *roots, timeout=120.0)
    result = node.run(replace(command, include_in_recording=False, read_only=True), job)
    tags = parse_tagged_lines(result)
    try:
        files = [
            _parse_file(line, is_folder=kind == "folder") for kind in ("folder", "file") for line in tags.get(kind, ())
        ]
    except ValueError:
        tags = {}
    if not tags or not all(_was_requested(file, roots) for file in files):
        raise unexpected_output_error(node.name, replace(result, stdout=""))  # The output may contain private keys.
    return {file.path: file for file in sorted(files, key=lambda file: file.path)}


def _was_requested(file: ConfigFile, roots: Sequence[str]) -> bool:
    path = PurePosixPath(posixpath.normpath(file.path))
    return any(path.is_relative_to(root) or (file.is_folder and path == PurePosixPath(root).parent) for root in roots)


def _parse_file(line: str, *, is_folder: bool) -> ConfigFile:
    mode, user, group, *encoded = line.split()
    path, *text = (b64decode(word, validate=True).decode("utf-8", "surrogateescape") for word in encoded)
    return ConfigFile(path, "".join(text), mode=mode, user=user, group=group, is_folder=is_folder)


def write_steps(node: str, files: Iterable[ConfigFile]) -> Iterator[Step]:
    """Yield the steps that create the missing folders and write the files in order. Not even a checksum is shown."""
    entries = list(files)
    if folders := sorted((entry for entry in entries if entry.is_folder), key=lambda folder: folder.path):
        arguments = (word for folder in folders for word in (folder.mode, folder.user, folder.group, folder.path))
        yield Step(_("Create the missing directories"), node, shell(_CREATE_FOLDERS, *arguments), driver="nodes")
    yield from (write_step(node, entry) for entry in entries if not entry.is_folder)


def write_step(node: str, file: ConfigFile) -> Step:
    write = replace_file_command(file.path, file.text, mode=file.mode, owner=file.owner)
    command = replace(write, include_in_recording=False)
    compare = replace(command, argv=("cmp", "-s", "-", file.path))
    is_written = command_succeeds(_("{file} has the new contents").format(file=file.path), compare)
    return Step(_("Write {file}").format(file=file.path), node, command, driver="nodes", postconditions=(is_written,))


def read_differing_files(node: Node, files: Mapping[str, ConfigFile], job: Job) -> dict[str, ConfigFile]:
    """Return those of the files that the node does not have in this form."""
    present = read_config_files(node, files, job)
    return {path: file for path, file in files.items() if present.get(path) != replace(file, path=path)}


def copy_steps(node: str, files: Mapping[str, ConfigFile], *, source: str) -> Iterator[Step]:
    """Yield a step for each file. The plan shows no content, and not even the checksum of a secret."""
    for path, file in files.items():
        title = _("Copy {file} from {node}").format(file=path, node=source)
        if file.mode == _LINK:
            link = shell('mkdir -p "${2%/*}" && ln -sfn -- "$1" "$2"', file.text, path)
            exists = command_succeeds(_("{path} exists").format(path=path), Command(("test", "-e", path)))
            yield Step(title, node, link, driver="nodes").with_postconditions(exists)
        elif file.is_secret:
            secret = Secret(b64encode(file.content).decode())
            write = replace_file_command(
                path, b"", mode=file.mode, owner=file.owner, secret=secret, filter_argv=("base64", "-d")
            )
            is_written = file_content_postcondition(path, b"", is_prefix=True)
            yield Step(title, node, write, driver="nodes").with_postconditions(is_written)
        else:
            yield replace_file_step(
                node, title, path, file.content, mode=file.mode, owner=file.owner, show_content=False, can_undo=False
            )


def replace_words(text: str, replacements: Mapping[str, str], *, in_paths: bool = True) -> str:
    """Replace whole addresses, host names or interface names, all at once."""
    if not replacements:
        return text
    words = "|".join(map(re.escape, replacements))
    start = r"(?<![\w.-])" if in_paths else r"(?<![\w.-])(?<!\w/)"
    return re.sub(rf"{start}(?:{words})(?![\w.-])", lambda match: replacements[match[0]], text)
