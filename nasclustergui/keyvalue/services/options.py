"""The command-line options that define a service."""

from argparse import ArgumentParser, Namespace

from nasclustergui.console.commands import whole_number
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.services import SERVICE_PRESETS, CheckDefinition, CheckProtocol, ServiceDefinition

NO_CHECK = "none"


def add_nodes_option(parser: ArgumentParser) -> None:
    text = _("only on this node; can be repeated (default: all)")
    parser.add_argument("--node", dest="nodes", metavar="NODE", action="append", default=[], help=text)


def add_definition_options(parser: ArgumentParser) -> None:
    add = parser.add_argument
    add("name", metavar="NAME", nargs="?", default="", help=_("the service's name (default: the preset's)"))
    add("--preset", choices=list(SERVICE_PRESETS), help=_("start from the settings for a web UI, an API, SMB or NFS"))
    add("--port", type=whole_number, help=_("the port that clients connect to"))
    add("--address", default="", help=_("the address that clients connect to (default: each node's own)"))
    add("--id", default="", help=_("the instance ID, for several instances on one node (default: the name)"))
    add("--tag", dest="tags", metavar="TAG", action="append", help=_("a tag; can be repeated"))
    checks = [*(protocol.value for protocol in CheckProtocol), NO_CHECK]
    add("--check", choices=checks, help=_("the health check (default: http with --path, otherwise tcp)"))
    add("--path", help=_("the path of an HTTP check"))
    interval = CheckDefinition.interval_seconds
    add("--interval", metavar="SECONDS", type=whole_number, default=interval, help=_("the time between two checks"))
    add("--timeout", metavar="SECONDS", type=whole_number, help=_("the time limit of a check"))
    add("--tls-skip-verify", action="store_true", help=_("let an HTTPS check accept any certificate"))
    add("--replace", action="store_true", help=_("replace existing registrations and their checks"))
    add_nodes_option(parser)


def definition_from_options(options: Namespace) -> ServiceDefinition:
    preset = SERVICE_PRESETS.get(options.preset, ServiceDefinition(name="", port=0))
    return ServiceDefinition(
        name=options.name or preset.name,
        port=preset.port if options.port is None else options.port,
        address=options.address,
        tags=tuple(dict.fromkeys(options.tags or preset.tags)),
        check=_check_from_options(options, preset.check or CheckDefinition()),
        custom_id=options.id,
    )


def _check_from_options(options: Namespace, preset: CheckDefinition) -> CheckDefinition | None:
    if options.path and options.check in (NO_CHECK, CheckProtocol.TCP):
        raise InvalidInput(_("Only HTTP and HTTPS checks have a path."), field="path")
    if options.check == NO_CHECK:
        return None
    default_protocol = CheckProtocol.HTTP if options.path else preset.protocol
    return CheckDefinition(
        protocol=CheckProtocol(options.check or default_protocol),
        path=options.path or preset.path,
        interval_seconds=options.interval,
        timeout_seconds=min(preset.timeout_seconds, options.interval) if options.timeout is None else options.timeout,
        tls_skip_verify=options.tls_skip_verify,
    )
