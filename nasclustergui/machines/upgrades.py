"""Upgrade a node's packages with apt, and find out which updates are still pending."""

from enum import StrEnum

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.packages import apt_script_command
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node


class PendingReason(StrEnum):
    """Why a package is not up to date. If several reasons apply, the first one counts."""

    UNCONFIGURED = "unconfigured"
    INSTALLABLE = "installable"
    HELD = "held"
    PHASED = "phased"
    NEEDS_REMOVAL = "needs-removal"
    KEPT_BACK = "kept-back"

    @property
    def is_failure(self) -> bool:
        """Whether an upgrade should have dealt with the package."""
        return self in (PendingReason.UNCONFIGURED, PendingReason.INSTALLABLE)

    @property
    def label(self) -> str:
        return {
            PendingReason.UNCONFIGURED: _("not fully installed"),
            PendingReason.INSTALLABLE: _("ready to install"),
            PendingReason.HELD: _("on hold"),
            PendingReason.PHASED: _("phased update"),
            PendingReason.NEEDS_REMOVAL: _("would remove other packages"),
            PendingReason.KEPT_BACK: _("kept back because of dependencies"),
        }[self]


def download_command() -> Command:
    """Return the command that refreshes the package lists and downloads the updates. It restarts no service."""
    return apt_script_command(load_compact_script("packages", "upgrade_action.sh", "download_updates.sh"), timeout=None)


def upgrade_command() -> Command:
    """Return the command that installs the updates. The upgraded packages may restart their own services."""
    script = load_compact_script("packages", "upgrade_action.sh") + "with_upgrade_action apt_get --no-remove"
    return apt_script_command(script, timeout=None)


def read_pending_updates(node: Node, job: Job) -> dict[str, PendingReason]:
    """Read which packages are not up to date by the node's package lists, and why. Raises NasError."""
    command = shell(load_compact_script("packages", "upgrade_action.sh", "pending_updates.sh"), timeout=180.0)
    tags = require_tagged_lines(node.name, node.run(command, job))
    pending: dict[str, PendingReason] = {}
    for reason in PendingReason:
        for package in tags.get(reason, ()):
            pending.setdefault(package, reason)
    return pending
