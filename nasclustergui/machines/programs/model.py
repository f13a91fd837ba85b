"""The declaration of a node program, and its state on a node."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.clock import is_playback
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.node_library import library_files

UNITS_DIR = "/etc/systemd/system"
FIRST_VERSION = 1  # Also that of a program which does not state its version.


@dataclass(frozen=True)
class NodeProgram:
    """A program that stays on the nodes. Paths and units contain no spaces, and units may be shell patterns.

    Attributes:
        name: Its name on the command line, which must never change.
        title: Its untranslated name in texts.
        version: Raise it with every change of `files`, and state it as "# nascluster-NAME VERSION" in one of the first
            five lines of the main file.
        own_files: Returns the content by path of the files that are the same on every node. Settings are not among
            them, and neither is the library.
        main_file: One of `files`. A plan step that carries its content installs the program.
        paths: Its files and directories, apart from its units. The first one gets its copy of the library.
        units: Its systemd units.
        services: The units that must be restarted to run a new version.
        tasks: The units during whose run it is not updated.
        version_file: A file that holds only the version, in place of the line in the main file.
        presence_test: A script that succeeds where it is installed. By default, the main file must exist.
        in_use_test: A script that succeeds where it must not be removed.
        removal_command: The application's command that removes its feature. Without an `in_use_test`, it is the only
            way to remove the program.
        setup_command: If set, its files are generated from settings, and only this command updates them. `files` are
            then the templates.
    """

    name: str
    title: str
    version: int
    own_files: Callable[[], dict[str, str]]
    main_file: str
    paths: tuple[str, ...]
    units: tuple[str, ...] = ()
    services: tuple[str, ...] = ()
    tasks: tuple[str, ...] = ()
    packages: tuple[str, ...] = ("python3",)
    version_file: str = ""
    presence_test: str = ""
    in_use_test: str = "true"
    removal_command: str = ""
    setup_command: str = ""

    @property
    def label(self) -> str:
        return _(self.title)

    @property
    def version_path(self) -> str:
        return self.version_file or self.main_file

    def files(self) -> dict[str, str]:
        """Return its own files, and before them the modules of `nascluster_node` that they import."""
        own = self.own_files()
        return library_files(self.paths[0], own.values()) | own


class ProgramStatus(StrEnum):
    CURRENT = "current"
    OUTDATED = "outdated"  # An earlier version, or files that differ.
    NEWER = "newer"

    @property
    def label(self) -> str:
        labels = {self.CURRENT: _("Up to date"), self.OUTDATED: _("Outdated"), self.NEWER: _("From a later release")}
        return labels[self]


def needs_installation(status: ProgramStatus | None) -> bool:
    """Return whether a program is missing (None) or outdated. One from a later release is left alone."""
    return status is None or status is ProgramStatus.OUTDATED


def later_release_text(program: NodeProgram, node: str) -> str:
    finding = _("{program} on {node} is from a later release.").format(program=program.label, node=node)
    return join_sentences(finding, _("Update the application on this workstation."))


@dataclass(frozen=True)
class InstalledProgram:
    """A program on a node.

    Attributes:
        differing_files: The paths of its files that are missing or differ from those of this application.
    """

    program: NodeProgram
    node: str
    version: int
    differing_files: tuple[str, ...] = ()
    running_services: tuple[str, ...] = ()
    running_tasks: tuple[str, ...] = ()
    is_in_use: bool = True

    @property
    def status(self) -> ProgramStatus:
        if self.version > self.program.version:
            return ProgramStatus.NEWER
        is_outdated = self.version < self.program.version or self.differing_files
        if is_outdated and not is_playback():  # A recording may be of an earlier release.
            return ProgramStatus.OUTDATED
        return ProgramStatus.CURRENT


@dataclass(frozen=True)
class ProgramInventory:
    """The programs of several nodes, and the error of each node that could not be read."""

    installed: tuple[InstalledProgram, ...]
    errors: Mapping[str, str]

    def nodes_with(self, program: NodeProgram) -> set[str]:
        return {each.node for each in self.installed if each.program is program}

    @property
    def later_release_notice(self) -> str:
        """The advice to update the workstation if a program is from a later release, or ""."""
        newer = (each for each in self.installed if each.status is ProgramStatus.NEWER)
        return next((later_release_text(each.program, each.node) for each in newer), "")
