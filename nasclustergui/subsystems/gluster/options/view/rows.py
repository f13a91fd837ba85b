"""Table rows for options, grouped by name prefix, and for staged changes."""

from collections.abc import Iterable, Mapping

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import DASH, format_count
from nasclustergui.subsystems.gluster.options.model import VolumeOption
from nasclustergui.subsystems.gluster.options.view.edits import StagedChange, StagedChanges
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.tables.tree import Tree

GROUP_KEY_PREFIX = "group:"  # prefix of the row keys of groups


def option_tree() -> Tree:
    columns = [(_("Option"), STRETCH), (_("Value"), 170), (_("Default"), 110), ("", 88)]
    tree = Tree(columns, hide_below_width={2: 620, 3: 500}, accessible_name=_("Options"), sort_by_severity=False)
    tree.columns.stretch_width_fraction = 0.5  # option names often differ only at the end
    tree.columns.reserve_secondary_text_width = True
    return tree


def change_tree() -> Tree:
    return Tree(
        [(_("Option"), STRETCH), (_("Change"), 168)], flat=True, accessible_name=_("Changes"), sort_by_severity=False
    )


def group_descriptions() -> Mapping[str, str]:
    """Return a short description for each option name prefix."""
    return {
        "auth": _("access control"),
        "changelog": _("change log for geo-replication"),
        "client": _("client connections"),
        "cluster": _("replication, self-heal, quorum, distribution"),
        "config": _("transport and threads"),
        "ctime": _("file timestamps"),
        "debug": _("gluster's internal tests"),
        "delay-gen": _("gluster's internal tests"),
        "dht": _("distribution"),
        "diagnostics": _("logging and statistics"),
        "disperse": _("dispersed volumes"),
        "features": _("sharding, trash, locks, snapshots"),
        "geo-replication": _("replication to another site"),
        "ganesha": _("NFS-Ganesha"),
        "glusterd": _("management daemon"),
        "locks": _("file locks"),
        "network": _("timeouts and buffers"),
        "nfs": _("built-in NFS server"),
        "performance": _("caches and threads"),
        "rebalance": _("distribution"),
        "server": _("brick connections"),
        "ssl": _("encryption"),
        "storage": _("brick file systems"),
        "transport": _("addresses"),
        "user": _("metadata for other programs"),
    }


def option_rows(
    options: Iterable[VolumeOption],
    edits: StagedChanges,
    filter_text: str = "",
    only_explicitly_set: bool = False,
    expanded: bool = False,
) -> list[Row]:
    """Return groups with the options that match the filter. With `expanded`, groups start out expanded."""
    visible = (option for option in options if not only_explicitly_set or option.is_set or edits.get(option.name))
    groups = group_by_key(
        (option.group, option)
        for option in sorted(visible, key=lambda option: option.name)
        if option.matches(filter_text)
    )
    descriptions = group_descriptions()
    expanded = expanded or bool(filter_text.strip()) or only_explicitly_set
    return [
        _group_row(name, description=descriptions.get(name, ""), members=groups[name], edits=edits, expanded=expanded)
        for name in sorted(groups)
    ]


def _group_row(name: str, description: str, members: list[VolumeOption], edits: StagedChanges, expanded: bool) -> Row:
    n = sum(1 for option in members if option.is_set)
    set_count = ngettext("{n} option set", "{n} options set", n).format(n=format_count(n)) if n else ""
    cells = (Cell(name, CellKind.NAME, secondary_text=description, bold=True), Cell(set_count), Cell(), Cell())
    children = tuple(_option_row(option, edits.get(option.name)) for option in members)
    return Row(f"{GROUP_KEY_PREFIX}{name}", cells, children, initially_expanded=expanded)


def _option_row(option: VolumeOption, edit: StagedChange | None) -> Row:
    value = Cell(option.value or DASH, CellKind.MONO, color_role="" if option.value else "text_muted")
    state = Cell(_("set"), color_role="text_secondary") if option.is_set else Cell()
    if edit is not None:
        value = Cell(_("{old} → {new}").format(old=option.value or DASH, new=value_text(edit.new_value)), CellKind.MONO)
        state = Cell(_("staged"), color_role="accent_text")
    default = Cell(DASH if not option.default else option.default, CellKind.MONO)
    name = Cell(option.name, CellKind.NAME, bold=option.is_set, tip=option.name)
    return Row(option.name, (name, value, default, state), data=option)


def change_rows(edits: StagedChanges, conflicts: Iterable[StagedChange]) -> list[Row]:
    """Return the rows of staged changes. Those in `conflicts` were modified by someone else and get a warning icon."""
    conflicting = {edit.name for edit in conflicts}
    rows = []
    for edit in edits.values():
        text = _("{old} → {new}").format(old=value_text(edit.old_value), new=value_text(edit.new_value))
        icon, state = ("triangle-alert", "warn") if edit.name in conflicting else ("", "")
        name = Cell(edit.name, CellKind.NAME, icon, state=state, tip=edit.name)
        rows.append(Row(edit.name, (name, Cell(text, CellKind.MONO, tip=text))))
    return rows


def value_text(value: str | None) -> str:
    """Return the value, or the word "default" if it is None."""
    return value if value is not None else _("default")
