"""The steps that create, restart and remove the gateways of the S3 setup, and that store their settings in Ceph."""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.ports import PortRule
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.files import files_deleted_postcondition
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import ServiceDefinition
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.commands import STEP_TIMEOUT
from nasclustergui.subsystems.ceph.gateways.checks import EndpointAnswers, GatewayAnswers, GatewaysListed
from nasclustergui.subsystems.ceph.gateways.model import GATEWAY_GROUP, PACKAGE, Gateway, S3Settings
from nasclustergui.subsystems.ceph.gateways.record import CHAIN_KEY, PRIVATE_KEY, SETTINGS_KEY, format_settings
from nasclustergui.subsystems.ceph.model import DRIVER, CephState
from nasclustergui.subsystems.ceph.setup.steps import daemon_step
from nasclustergui.subsystems.ceph.steps import ceph_step

CONFIG_SECTION = f"client.rgw.{GATEWAY_GROUP}"  # Ceph applies it to all names that continue with a dot.
STAGED_CERTIFICATE = "/run/nascluster-s3.pem"  # In memory, and only until `store_certificate_step` has run
START_TIMEOUT = 300.0  # Seconds. The first gateway creates its pools.
ANSWER_TIMEOUT = 90.0
_FAILS_WITH_ENOENT = '"$@" > /dev/null 2>&1; [ $? = 2 ]'


def gateway_service_definition(settings: S3Settings) -> ServiceDefinition:
    """Return the package and the port that a gateway's node needs."""
    return ServiceDefinition(
        key="s3", title="S3", packages=(PACKAGE,), units=(), client_ports=(PortRule(settings.gateway_port),)
    )


def gateway_steps(gateway: Gateway, *, install: bool = False, restart: bool = False) -> tuple[Step, ...]:
    """Return the steps that give a node its gateway, and wait for its first answer. They are safe to repeat.

    The node needs ceph.conf and the admin keyring. The gateway gets everything else from Ceph. For a gateway that is
    already recorded, see `daemons.managed_gateways`; for its firewall rules, see `gateway_service_definition`.

    Args:
        install: Whether to install the package first.
        restart: Whether the gateway is running, and must load its key and settings again.
    """
    steps = [install_step(gateway.node, (PACKAGE,))] if install else []
    start = daemon_step(gateway.node, gateway.full_name, "radosgw", _("Create and start the object gateway"))
    if restart:
        return (*steps, start, restart_step(gateway))
    return (*steps, start.with_postconditions(_gateway_answers(gateway)))


def restart_step(gateway: Gateway) -> Step:
    title = _("Restart {name}").format(name=gateway.full_name)
    step = unit_step(gateway.node, title, UnitVerb.RESTART, gateway.unit, risk=Risk.CAUTION)
    return step.with_daemon_stop(DaemonStop(gateway.unit)).with_postconditions(_gateway_answers(gateway))


def stop_steps(gateway: Gateway) -> tuple[Step, ...]:
    """Return the steps that stop a gateway for good and delete the node's copy of its key."""
    title = _("Stop and disable {unit}").format(unit=gateway.unit)
    directory = f"/var/lib/ceph/radosgw/ceph-{gateway.full_name}"
    keyring = f"{directory}/keyring"
    delete = shell('rm -f -- "$1" && { rmdir -- "$2" 2> /dev/null || true; }', keyring, directory)
    return (
        unit_step(gateway.node, title, UnitVerb.DISABLE_NOW, gateway.unit, risk=Risk.CAUTION),
        Step(_("Delete {path}").format(path=keyring), gateway.node, delete, driver="nodes").with_postconditions(
            files_deleted_postcondition(keyring)
        ),
    )


def frontend_setting(settings: S3Settings) -> str:
    return f"beast ssl_port={settings.gateway_port} ssl_certificate=config://{PRIVATE_KEY}"


def frontend_step(state: CephState, settings: S3Settings) -> Step:
    value = frontend_setting(settings)
    title = _("Let the gateways serve HTTPS on port {port}").format(port=settings.gateway_port)
    step = ceph_step(state, title, ("config", "set", CONFIG_SECTION, "rgw_frontends", value))
    return step.with_postconditions(_has_value(state, "rgw_frontends", value, "config", "get", CONFIG_SECTION))


def record_step(state: CephState, settings: S3Settings) -> Step:
    value = format_settings(settings)
    step = ceph_step(state, _("Record the S3 endpoint in Ceph"), ("config-key", "set", SETTINGS_KEY, value))
    return step.with_postconditions(_has_value(state, SETTINGS_KEY, value, "config-key", "get"))


def store_certificate_step(node: str) -> Step:
    """Return the step that moves `STAGED_CERTIFICATE` from the node into Ceph."""
    script = load_compact_script("ceph", "store_certificate.sh")
    command = shell(script, STAGED_CERTIFICATE, PRIVATE_KEY, CHAIN_KEY, timeout=STEP_TIMEOUT)
    step = Step(_("Store the certificate in Ceph"), node, command, DRIVER)
    return step.with_postconditions(files_deleted_postcondition(STAGED_CERTIFICATE))


def delete_record_steps(state: CephState) -> tuple[Step, ...]:
    """Return the steps that delete the gateways' settings. The record goes last, so that they can be repeated."""
    title = _("Delete {name} from Ceph")
    frontend = ceph_step(state, title.format(name="rgw_frontends"), ("config", "rm", CONFIG_SECTION, "rgw_frontends"))
    keys = (
        ceph_step(state, title.format(name=key), ("config-key", "rm", key)).with_postconditions(
            _is_absent(state, key, "config-key", "exists", key)
        )
        for key in (PRIVATE_KEY, CHAIN_KEY, SETTINGS_KEY)
    )
    return (frontend, *keys)


def endpoint_answers(settings: S3Settings, node: str) -> Postcondition:
    description = _("{url} answers an S3 request from {node}, with a valid certificate")
    return EndpointAnswers(node).as_postcondition(
        description.format(url=settings.url, node=node), timeout=ANSWER_TIMEOUT, driver=DRIVER
    )


def gateways_are_listed(gateways: Sequence[Gateway]) -> Postcondition:
    check = GatewaysListed(tuple(gateway.name for gateway in gateways))
    return check.as_postcondition(_("Ceph lists the gateways"), timeout=ANSWER_TIMEOUT, driver=DRIVER)


def _gateway_answers(gateway: Gateway) -> Postcondition:
    description = _("{name} answers an S3 request with the current certificate").format(name=gateway.full_name)
    return GatewayAnswers().as_postcondition(description, timeout=START_TIMEOUT, driver=DRIVER)


def _has_value(state: CephState, name: str, value: str, *get_command: str) -> Postcondition:
    command = commands.ceph(state.profile, *get_command, name, timeout=STEP_TIMEOUT)
    return command_succeeds(_("{name} has the new value").format(name=name), command, expected_output=value)


def _is_absent(state: CephState, name: str, *query: str) -> Postcondition:
    command = shell(_FAILS_WITH_ENOENT, *commands.ceph(state.profile, *query).argv)
    return command_succeeds(_("{name} is deleted").format(name=name), replace(command, timeout=STEP_TIMEOUT))
