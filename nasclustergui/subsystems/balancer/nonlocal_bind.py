"""The `ip_nonlocal_bind` kernel setting, which HAProxy needs to start while a virtual IP is on another node."""

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.files import replace_file_step
from nasclustergui.subsystems.balancer.document import HaproxyConfig, expand_variables
from nasclustergui.subsystems.balancer.listeners import canonical_ip, parse_listener
from nasclustergui.subsystems.balancer.model import DRIVER, BalancerState, HaproxyNode

# As at boot, the files are read in name order and the last assignment wins.
_SET_AT_BOOT = """\
{ /lib/systemd/systemd-sysctl --cat-config; cat /etc/sysctl.conf; } 2>/dev/null |
    sed -nE "s|^[[:space:]-]*$1[[:space:]]*=[[:space:]]*([01]).*|\\1|p" | tail -n 1 | grep -q 1
"""


def bound_virtual_ips(state: BalancerState, host: HaproxyNode) -> list[str]:
    """Return the virtual IPs that the node's HAProxy binds explicitly and without `transparent`."""
    virtual = {canonical_ip(ip) for address in state.virtual_ips for ip in address.ips}
    binds = (
        line
        for line in HaproxyConfig(host.raw_config).active_lines
        if line.words[0] == "bind" and "transparent" not in line.words
    )
    addresses = (
        address for line in binds for address in expand_variables("".join(line.words[1:2]), host.variables).split(",")
    )
    return sorted({listener.host for listener in map(parse_listener, addresses) if listener} & virtual)


def sysctl_name_for(ip: str) -> str:
    return f"net.ipv{6 if ':' in ip else 4}.ip_nonlocal_bind"


def boot_setting_check_command(setting: str) -> Command:
    """Return a command that succeeds if the setting is enabled at boot."""
    return Command(("sh", "-c", _SET_AT_BOOT, "sh", setting), include_in_recording=False, read_only=True)


def enable_steps(node: str, setting: str) -> tuple[Step, ...]:
    """Return the steps that enable the setting at boot and now."""
    enable = Step(_("Allow HAProxy to bind virtual IPs"), node, Command(("sysctl", "-w", f"{setting}=1")), "nodes")
    return (*plan_set_at_boot(node, setting, cluster="").steps, enable)


def plan_set_at_boot(node: str, setting: str, cluster: str) -> Plan:
    """Plan enabling the setting in /etc/sysctl.d. While it runs, the plan locks the virtual IPs."""
    title = _("Allow HAProxy on {node} to bind virtual IPs after a reboot").format(node=node)
    path = f"/etc/sysctl.d/60-{setting}.conf"
    postcondition = command_succeeds(
        _("{setting} is set at boot").format(setting=setting), boot_setting_check_command(setting)
    )
    step = replace_file_step(node, title, path, f"{setting} = 1\n", can_undo=False).with_postconditions(postcondition)
    text = _(
        "Without the kernel setting ip_nonlocal_bind, HAProxy does not start on a node that does not hold "
        "the virtual IP."
    )
    consequence = Consequence(Severity.INFO, _("Processes on these nodes may bind non-local addresses"), text)
    undo = _("Delete {path}.").format(path=path)
    return Plan(
        title,
        cluster,
        (step,),
        (consequence,),
        undo_text=undo,
        locked_resources=(resource_path(DRIVER, "address"),),
        icon="route",
    )
