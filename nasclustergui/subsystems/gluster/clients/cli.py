"""The command `gluster volume clients`."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH, format_size
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import read_pool_and_volume, run_query
from nasclustergui.subsystems.gluster.clients.model import ClientKind
from nasclustergui.subsystems.gluster.clients.read import read_clients
from nasclustergui.subsystems.gluster.model import VolumeStatus


def clients(session: Session, options: Namespace) -> Exit:
    _state, volume = read_pool_and_volume(session, options)
    if volume.status is not VolumeStatus.STARTED:
        raise InvalidInput(_("Volume {volume} is not started.").format(volume=volume.name), field="name")
    listing = run_query(session, read_clients, volume)
    shown = [client for client in listing.clients if options.daemons or client.kind is not ClientKind.DAEMON]
    if not options.json:
        for node, error in listing.node_errors.items():
            print_stderr(_("Could not inspect the processes on {node}: {reason}").format(node=node, reason=error))
    if listing.unreported_bricks and not options.json:
        print_stderr(
            _("These bricks did not report their clients: {bricks}.").format(
                bricks=", ".join(listing.unreported_bricks)
            )
        )
    table = [(_("Host"), _("Type"), _("Mount point"), _("Bricks"), _("Sent"), _("Received"), _("Op-version"))]
    for entry in shown:
        kind = entry.name or entry.kind.value
        bricks = f"{len(entry.bricks)}/{len(listing.reporting_bricks)}"
        traffic = (format_size(entry.bytes_sent), format_size(entry.bytes_received))
        table.append((entry.host, kind, entry.mount_point or DASH, bricks, *traffic, entry.op_version or DASH))
    data = [to_json_data(client) for client in shown]
    document = {"clients": data, "silent_bricks": listing.unreported_bricks, "unread_nodes": listing.node_errors}
    return print_result(options, document, table, _("No clients."))
