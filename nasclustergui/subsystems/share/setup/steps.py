"""The steps that put a node's Samba under CTDB, or take it out again. All are safe to repeat."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Risk, Step, sharing_earlier_undo
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.files import (
    files_deleted_postcondition,
    replace_file_step,
    with_replace_file,
    write_files_step,
)
from nasclustergui.machines.postconditions import unit_is_stopped
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.session.profile_driver import profile_step
from nasclustergui.subsystems.share.mounts import mount_point, unmount_command
from nasclustergui.subsystems.share.samba.ctdb_health import wait_until_healthy_step
from nasclustergui.subsystems.share.samba.stock_homes import stock_homes_step
from nasclustergui.subsystems.share.setup import config
from nasclustergui.subsystems.share.setup.model import (
    SAMBA_BACKUP_DIR,
    UNFINISHED_SETUP_BACKUP_DIR,
    SmbClusterSpec,
    SmbNodeFacts,
)

_TIMEOUT = 180.0
_ALL_ACCEPT = """for address; do timeout 3 bash -c ': <"/dev/tcp/$0/445"' "$address" || exit; done"""
_ARE_IMPORTED = 'pdbedit -L | awk -F: \'FILENAME == "-" { has[$1]; next } !($1 in has) { exit 1 }\' - "$1/missing"'
_LOADED_NODES = "ctdb -X status | awk -F'|' 'NR > 1 { print $3 }'"
_RENAME = 'mv -T --backup=numbered "$1" "$2" && sync -f /etc /usr "$2"'


def _script(name: str, *args: str, stdin: bytes = b"") -> Command:
    script: str = load_compact_script("share", f"setup_{name}.sh")
    if "replace_file" in script:
        script = with_replace_file(script)
    return shell(script, *args, stdin=stdin, timeout=_TIMEOUT)


def _without_prefix(spec: SmbClusterSpec) -> list[str]:
    return [address.partition("/")[0] for address in spec.addresses]


def address_check_step(node: str, spec: SmbClusterSpec) -> Step:
    return unused_addresses_step(node, _without_prefix(spec))


def unused_addresses_step(node: str, addresses: Sequence[str]) -> Step:
    title = _("Check that the floating addresses are unused")
    return Step(title, node, _script("check_addresses", *addresses), driver="nodes")


def lock_directory_step(node: str, volume: str) -> Step:
    command = shell('mountpoint "$1" && install -d -m 700 "$2"', mount_point(volume), config.lock_directory(volume))
    return Step(_("Create the directory for CTDB's cluster lock"), node, command, driver="nodes")


def convert_to_ctdb_steps(node: SmbNodeFacts, spec: SmbClusterSpec, node_lines: Sequence[str]) -> Iterator[Step]:
    """Yield the steps that configure the node. The undo of the first one reverses them all, even a failed one."""
    yield back_up_step(node)
    section = config.samba_section(spec, node).encode()
    convert = convert_step(node, section, keep_existing=node.samba.is_configured)
    files = config.ctdb_files(spec, node, node_lines)
    for step in (convert, write_files_step(node.name, _("Configure CTDB"), files)):
        yield sharing_earlier_undo(replace(step, driver_args=SHOW_STDIN))
    if node.samba.is_configured:
        yield stock_homes_step(node.name)


def back_up_step(node: SmbNodeFacts) -> Step:
    """Return the step after which the node counts as unfinished, until `completion_step`."""
    active = " ".join(unit for unit in node.active_units if unit != "ctdb")
    return Step(
        title=_("Back up the configuration and users of Samba"),
        node=node.name,
        command=_script("back_up", UNFINISHED_SETUP_BACKUP_DIR, active, " ".join(node.enabled_units)),
        driver="nodes",
        undo_command=_script("restore", UNFINISHED_SETUP_BACKUP_DIR),
        undo_postconditions=(unit_is_stopped("ctdb"),),
    )


def convert_step(node: SmbNodeFacts, smb_conf: bytes, *, keep_existing: bool) -> Step:
    mode = "keep" if keep_existing else "replace"
    return Step(
        title=_("Stop Samba and configure it for CTDB"),
        node=node.name,
        command=_script("convert", UNFINISHED_SETUP_BACKUP_DIR, mode, str(len(smb_conf)), stdin=smb_conf),
        driver="nodes",
        risk=Risk.CAUTION if "smbd" in node.active_units else Risk.SAFE,
    )


def start_step(node: str) -> Step:
    return unit_step(node, _("Start and enable {unit}").format(unit="ctdb"), UnitVerb.ENABLE_NOW, "ctdb")


def health_step(node: str, spec: SmbClusterSpec) -> Step:
    step = wait_until_healthy_step(node)
    accept = shell(_ALL_ACCEPT, *_without_prefix(spec))
    is_clustered = Command(("testparm", "-s", "--parameter-name=clustering"))
    return step.with_postconditions(
        command_succeeds(_("Samba shares its locks through CTDB"), is_clustered, expected_output="Yes"),
        command_succeeds(_("All floating addresses accept SMB connections"), accept, timeout=_TIMEOUT),
    )


def import_samba_data_step(node: str) -> Step:
    title = _("Copy the Samba users and registry shares of {node} to the cluster").format(node=node)
    imported = command_succeeds(
        _("The cluster has the earlier Samba users"), shell(_ARE_IMPORTED, UNFINISHED_SETUP_BACKUP_DIR)
    )
    return Step(title, node, _script("import", UNFINISHED_SETUP_BACKUP_DIR), driver="nodes").with_postconditions(
        imported
    )


def completion_step(node: str) -> Step:
    return Step(
        title=_("Record what has been set up"),
        node=node,
        command=shell(_RENAME, UNFINISHED_SETUP_BACKUP_DIR, SAMBA_BACKUP_DIR, timeout=_TIMEOUT),
        driver="nodes",
        undo_command=shell(_RENAME, SAMBA_BACKUP_DIR, UNFINISHED_SETUP_BACKUP_DIR, timeout=_TIMEOUT),
        postconditions=(files_deleted_postcondition(UNFINISHED_SETUP_BACKUP_DIR),),
        is_bookkeeping=True,
    )


def add_to_profile_step(node: str) -> Step:
    title = _("List {node} as a share node in the profile").format(node=node)
    return profile_step(title, "share", "add", node)


def nodes_file_step(node: str, node_lines: Sequence[str]) -> Step:
    text = config.render_nodes_file(node_lines)
    return replace_file_step(node, _("Update CTDB's list of nodes"), config.NODES_FILE, text, can_undo=False)


def node_list_steps(members: Sequence[SmbNodeFacts], node_lines: Sequence[str]) -> Iterator[Step]:
    """Yield the steps that give the members a new nodes file, and load it if CTDB runs on the first of them."""
    yield from (nodes_file_step(member.name, node_lines) for member in members)
    if members and "ctdb" in members[0].active_units:
        yield reload_nodes_step(members[0].name, node_lines)


def reload_nodes_step(node: str, node_lines: Sequence[str]) -> Step:
    expected = "\n".join(line for line in node_lines if not line.startswith("#"))
    is_loaded = command_succeeds(_("CTDB uses the new list of nodes"), shell(_LOADED_NODES), expected_output=expected)
    # CTDB refuses during the recovery that follows when a node stops.
    reload = shell("for try in $(seq 20); do ctdb reloadnodes && exit; sleep 2; done; exit 1", timeout=_TIMEOUT)
    return Step(_("Reload CTDB's list of nodes"), node, reload, driver="nodes").with_postconditions(is_loaded)


def leave_steps(node: SmbNodeFacts) -> Iterator[Step]:
    title = _("Stop Samba and CTDB on {node}").format(node=node.name)
    stop = Step(title, node.name, _script("leave", SAMBA_BACKUP_DIR), driver="nodes", risk=Risk.CAUTION)
    yield stop.with_postconditions(unit_is_stopped("ctdb"), unit_is_stopped("smbd"))
    if node.enabled_mount_names:
        yield Step(
            _("Unmount the volumes of the shares"),
            node.name,
            unmount_command(*node.enabled_mount_names),
            driver="nodes",
        )
