"""The `access` command."""

from argparse import Namespace
from collections.abc import Sequence
from functools import partial

from nasclustergui.cluster.file_server.access.columns import grant_columns, port_columns
from nasclustergui.cluster.file_server.access.ports import listening_ports
from nasclustergui.cluster.file_server.access.report import (
    cluster_grants,
    grant_gaps,
    grant_scope_text,
    may_apply_to,
    sorted_by_person,
)
from nasclustergui.cluster.file_server.access.sockets import read_sockets
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_script, print_stderr
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.ui.tables.columns import Column, build_rows, build_text_rows
from nasclustergui.ui.tables.csv_export import format_csv


def show_access(session: Session, options: Namespace) -> Exit:
    """Exit with UNREACHABLE if the list may be incomplete."""
    state = run_query(session, _("Access"), session.read_all)
    name = options.only
    if options.view == "ports":
        sockets, gaps = run_query(session, _("Listening ports"), partial(read_sockets, session))
        ports = listening_ports((socket for socket in sockets if name in ("", socket.node)), state)
        return _print_items(options, port_columns(), ports, gaps, scope=_("Firewalls are not taken into account."))
    grants = cluster_grants(state)
    by_person = options.view == "people"
    if by_person:
        grants = sorted_by_person(grant for grant in grants if not name or may_apply_to(grant, name))
    elif name:
        grants = [grant for grant in grants if grant.resource.name.lower() in (name.lower(), f"/{name.lower()}")]
    return _print_items(
        options, grant_columns(by_person=by_person), grants, grant_gaps(state), scope=grant_scope_text()
    )


def _print_items[T](
    options: Namespace, columns: Sequence[Column[T]], items: Sequence[T], gaps: str, *, scope: str
) -> Exit:
    if options.only and not items and not gaps:  # A typing error must not read as "nobody has access".
        raise NotFound(_("The list has no entry for “{name}”.").format(name=options.only))
    if options.csv and not options.json:
        titles = {index: column.title for index, column in enumerate(columns)}
        print_script(format_csv(titles, build_rows(columns, items, key=repr)).replace("\r\n", "\n").removesuffix("\n"))
    else:
        print_result(options, to_json_data(items), build_text_rows(columns, items), _("No entries."))
    if not (options.csv or options.json):
        print_stderr(scope)
    if gaps:
        print_stderr(gaps)
    return Exit.UNREACHABLE if gaps else Exit.OK
