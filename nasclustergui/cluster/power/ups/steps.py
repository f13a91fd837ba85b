"""The steps that configure NUT on a node."""

from collections.abc import Iterator, Sequence

from nasclustergui.cluster.power.ups import files
from nasclustergui.cluster.power.ups.model import AttachedUpsSpec, UpsLogin
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.profile import Profile
from nasclustergui.core.secret import Secret
from nasclustergui.machines.files import replace_file_step
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import NUT_PORT
from nasclustergui.machines.units import UnitVerb, unit_command, unit_step
from nasclustergui.machines.ups import FILE_MARKER

MONITOR_UNIT = "nut-monitor.service"
DRIVER_UNIT = f"nut-driver@{files.UPS_NAME}.service"
SERVER_UNIT = "nut-server.service"
# Debian 13's package does not apply its rules to a UPS that is already plugged in (Debian bug 1128488).
_APPLY_UDEV_RULES = (
    "[ -S /run/udev/control ] || exit 0; "
    "udevadm control --reload && udevadm trigger --settle --subsystem-match=usb --action=change"
)
_DRIVER_PACKAGES = {"snmp-ups": ("nut-snmp",), "netxml-ups": ("nut-xml",)}


def server_host(profile: Profile, node: str, addresses: Sequence[str]) -> str:
    """Prefer an address to a name, since DNS may fail together with the power."""
    host = next(entry.host for entry in profile.nodes if entry.name == node)
    address = host if host in addresses or not addresses else addresses[0]
    return f"[{address}]" if ":" in address else address


def config_step(node: str, name: str, lines: Sequence[str], secret: Secret | None = None) -> Step:
    path = f"/etc/nut/{name}"
    content = "".join(f"{line}\n" for line in (FILE_MARKER, *lines))
    title = _("Write {file}").format(file=path)
    return replace_file_step(node, title, path, content, mode="640", owner="root:nut", secret=secret, can_undo=False)


def server_configuration_steps(spec: AttachedUpsSpec, host: str) -> Iterator[Step]:
    node = spec.node
    listen_address = "::" if ":" in host else "0.0.0.0"
    yield install_step(node, ("nut-server", *_DRIVER_PACKAGES.get(spec.driver, ())))
    yield config_step(node, "nut.conf", ["MODE=netserver"])
    yield config_step(node, "ups.conf", files.driver_settings(spec))
    yield config_step(node, "upsd.conf", [f"LISTEN {listen_address} {NUT_PORT}"])
    yield config_step(node, "upsd.users", [], files.server_users(spec))
    yield from driver_steps(node)


def driver_steps(node: str) -> Iterator[Step]:
    yield Step(_("Give NUT access to connected USB devices"), node, shell(_APPLY_UDEV_RULES), driver="nodes")
    create_unit = unit_command(UnitVerb.START, "nut-driver-enumerator.service")
    yield Step(_("Create the unit of the UPS driver"), node, create_unit, driver="nodes")


def monitor_steps(node: str, login: UpsLogin, *postconditions: Postcondition) -> Iterator[Step]:
    if not login.is_primary:
        yield config_step(node, "nut.conf", ["MODE=netclient"])
    yield config_step(node, "upsmon.conf", files.monitor_settings(), files.monitor_line(login))
    yield unit_step(
        node, _("Enable {unit} on {node}").format(unit="nut.target", node=node), UnitVerb.ENABLE, "nut.target"
    )
    title = _("Start {service}").format(service="upsmon")
    step = unit_step(node, title, UnitVerb.ENABLE_AND_RESTART, MONITOR_UNIT, risk=Risk.CAUTION)
    yield step.with_postconditions(*postconditions)
