"""The replaced copies in the command `gluster volume verify`."""

from argparse import Namespace
from collections.abc import Sequence

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.replicas.model import VerifyStatus
from nasclustergui.subsystems.gluster.replicas.replaced.columns import replaced_columns
from nasclustergui.subsystems.gluster.replicas.replaced.model import ReplacedCopy
from nasclustergui.subsystems.gluster.replicas.replaced.text import empty_list_text
from nasclustergui.ui.tables.columns import Column, build_text_rows


def print_list(volume: Volume, copies: Sequence[ReplacedCopy], options: Namespace) -> Exit:
    if options.json:
        print_json({"volume": volume.name, "replaced": to_json_data(copies)})
    elif copies:
        print_copies(volume, copies)
    else:
        print_line(empty_list_text(volume))
    return Exit.UNREACHABLE if volume.verification.status is VerifyStatus.UNKNOWN else Exit.OK


def print_copies(volume: Volume, copies: Sequence[ReplacedCopy]) -> None:
    columns: list[Column[ReplacedCopy]] = [*replaced_columns(), Column(_("ID"), lambda copy: copy.id)]
    print_table(build_text_rows(columns, copies))
    print_line(_("To put a copy back: gluster volume verify {volume} restore PATH").format(volume=volume.name))
    if not all(copy.is_acknowledged for copy in copies):
        advice = _("When you have checked them: gluster volume verify {volume} acknowledge")
        print_line(advice.format(volume=volume.name))
