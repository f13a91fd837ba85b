"""The steps of the plans for SMB shares."""

from collections.abc import Mapping

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.internal_names import INTERNAL_NAMES
from nasclustergui.core.plan import FileChange, Risk, Step, in_parallel
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.checks import ShareParameterIs, ShareStored
from nasclustergui.subsystems.share.model.share_spec import COMMON_GROUP, SharePurpose, ShareSpec
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState

Parameters = Mapping[str, str] | None  # None stands for a share that does not exist.


def directory_step(node: str, mount_point: str, path: str, spec: ShareSpec) -> Step:
    script = load_script("share", "prepare_directory.sh")
    internal_names = () if spec.directory else INTERNAL_NAMES
    command = shell(script, mount_point, path, *_group_and_mode(spec), *internal_names, timeout=90.0)
    exists = command_succeeds(_("{path} exists").format(path=path), Command(("test", "-d", path)))
    return Step(_("Prepare the directory {path}").format(path=path), node, command, DRIVER).with_postconditions(exists)


def _group_and_mode(spec: ShareSpec) -> tuple[str, str]:
    """With five digits, chmod also clears an inherited setgid bit."""
    if spec.purpose is SharePurpose.WINDOWS:
        return "root", "00770"
    if spec.purpose.has_user_directories:
        return "root", "00755"
    if spec.common_group and spec.users:
        return (
            COMMON_GROUP,
            "2770" if spec.directory else "2771",
        )  # Other shares and the probes lie below a volume's top.
    return COMMON_GROUP if spec.common_group else "", "2775"


def global_parameter_step(node: str, name: str, *, old: str, new: str) -> Step:
    """Return the step that sets a parameter in the registry's [global] section."""
    setting = f"{name} = {new}"
    step = Step(
        _("Store {name} in Samba's registry").format(name=setting),
        node,
        Command(("net", "conf", "setparm", "global", name, new), timeout=90.0),
        DRIVER,
        undo_command=Command(("net", "conf", "setparm", "global", name, old), timeout=90.0),
        undo_text=_("Can be undone"),
    )
    read_back = Command(("net", "conf", "getparm", "global", name))
    expected = _("Samba's registry has “{setting}”").format(setting=setting)
    return step.with_postconditions(command_succeeds(expected, read_back, expected_output=new))


def share_parameter_step(node: str, share: SmbShare, name: str, value: str | None) -> Step:
    """Return the step that sets one parameter of a share, or deletes it if `value` is None. It can be undone later."""
    old = share.parameters.get(name)

    def command(wanted: str | None) -> Command:
        words = ("delparm", "--", share.name, name) if wanted is None else ("setparm", "--", share.name, name, wanted)
        return Command(("net", "conf", *words), timeout=90.0)

    def title(before: str | None, after: str | None) -> str:
        text = _("{option}: {before} → {after}")
        return text.format(option=name, before=before or _("default"), after=after or _("default"))

    def is_stored(wanted: str | None) -> Postcondition:
        description = _("Samba's registry has “{setting}”").format(setting=f"{name} = {wanted or _('default')}")
        return ShareParameterIs(node, share.name, name, wanted).as_postcondition(description)

    step = Step(
        title(old, value),
        node,
        command(value),
        DRIVER,
        undo_command=command(old),
        undo_text=_("Can be undone"),
        undo_title=title(value, old),
    )
    return step.with_postconditions(is_stored(value), after_undo=[is_stored(old)])


def registry_step(node: str, name: str, *, old: Parameters, new: Parameters, risk: Risk = Risk.SAFE) -> Step:
    """Return the step that creates, replaces or deletes a share for the whole cluster."""
    title = _("Remove {name} from Samba's registry") if new is None else _("Store {name} in Samba's registry")
    step = Step(
        title.format(name=name),
        node,
        store_share_command(name, new),
        DRIVER,
        risk=risk,
        undo_command=store_share_command(name, old),
        undo_text=_("Can be undone"),
        file_change=FileChange(f"[{name}]", old=_section_text(old), new=_section_text(new)),
    )
    return step.with_postconditions(_is_stored(node, name, new), after_undo=[_is_stored(node, name, old)])


def _lines(parameters: Parameters) -> list[str]:
    return [f"{name} = {value}" for name, value in (parameters or {}).items()]


def _section_text(parameters: Parameters) -> bytes:
    return "\n".join(_lines(parameters)).encode("utf-8", "surrogateescape")


def store_share_command(name: str, parameters: Parameters) -> Command:
    if parameters is None:
        return Command(("net", "conf", "delshare", "--", name), timeout=90.0)
    return shell(load_script("share", "import_share.sh"), name, *_lines(parameters), timeout=90.0)


def _is_stored(node: str, name: str, parameters: Parameters) -> Postcondition:
    text = _("Samba no longer has the share {name}") if parameters is None else _("Samba has the share {name} as shown")
    return ShareStored(node, name, parameters).as_postcondition(text.format(name=name))


def disconnect_steps(state: ShareState, name: str) -> tuple[Step, ...]:
    return smbd_message_steps(state, _("Disconnect the clients of {name}").format(name=name), "close-share", name)


def smbd_message_steps(state: ShareState, title: str, *message: str) -> tuple[Step, ...]:
    nodes = [node.name for node in state.clustered_nodes if node.smbd_running and node.ctdb_leader]
    command = Command(("smbcontrol", "--", "smbd", *message))
    return in_parallel(title, (Step(title, node, command, DRIVER, undo_command=command) for node in nodes))
