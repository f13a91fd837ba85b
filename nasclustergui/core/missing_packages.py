"""Packages that nodes lack, and how the window and the command line offer to install them."""

import shlex
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Self

from nasclustergui.core.events import Action
from nasclustergui.core.i18n import _

INSTALL_PACKAGES_ACTION = "packages.install"


@dataclass(frozen=True)
class MissingPackages:
    """Packages by their Debian names. Without `nodes`, they are for every node that lacks them."""

    packages: tuple[str, ...]
    nodes: tuple[str, ...] = ()

    @classmethod
    def named(cls, *packages: str, nodes: Iterable[str] = ()) -> Self:
        return cls(packages, tuple(nodes))

    @classmethod
    def from_subject(cls, subject: str) -> Self:
        """Parse the subject of `action`, which has a line of packages and a line for each node."""
        packages, *nodes = subject.split("\n")
        return cls(tuple(packages.split(",")), tuple(nodes))

    @property
    def action(self) -> Action:
        subject = "\n".join((",".join(self.packages), *self.nodes))
        return Action(INSTALL_PACKAGES_ACTION, subject, _("Install {package}…").format(package=self.packages[0]))

    @property
    def command_line(self) -> str:
        options = (word for node in self.nodes for word in ("--node", node))
        return shlex.join(("nasclustergui", "node", "install-packages", *self.packages, *options))
