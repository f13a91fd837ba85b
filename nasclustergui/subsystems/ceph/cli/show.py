"""Handlers of the `ceph` commands that only read."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.object_health import assess_health
from nasclustergui.console.table import print_result, print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import NotFound, ServiceDown
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.units import format_size
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph import badges, columns, status_text
from nasclustergui.subsystems.ceph.cephfs.columns import file_system_columns
from nasclustergui.subsystems.ceph.check_texts import check_advice
from nasclustergui.subsystems.ceph.model import CephState, Osd
from nasclustergui.subsystems.ceph.object_paths import ceph_path
from nasclustergui.subsystems.ceph.pools.description import pool_figures
from nasclustergui.subsystems.ceph.pools.groups import pool_status_path
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.ceph.validation import require_pool
from nasclustergui.ui.tables.columns import Column, build_text_rows


def read_state(session: Session, *, with_listings: bool = False) -> CephState:
    manager = session.require_manager(CEPH)
    return run_query(session, _("Read Ceph's state"), lambda job: manager.read(job, fresh_listings=with_listings))


def show_status(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    if options.json:
        print_json(status_text.cluster_json(state))
        return Exit.OK
    status_text.print_cluster(state)
    _print_checks(state, with_details=False)
    return Exit.OK


def show_health(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    if options.json:
        print_json({"health": state.health.value, "checks": to_json_data(state.checks)})
        return Exit.OK
    print_line(state.health.value)
    _print_checks(state, with_details=True)
    return Exit.OK


def _print_checks(state: CephState, *, with_details: bool) -> None:
    for check in state.checks:
        advice = check_advice(state, check)
        print_line()
        print_line(f"{check.code} ({badges.health_check_badge(check).label}): {check.summary}")
        for line in filter(None, (advice.explanation, advice.remedy, *(check.details if with_details else ()))):
            print_line(f"  {line}")
    if state.statistics_error:
        print_line()
        print_line(state.statistics_error)


def list_daemons(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    data = {"monitors": to_json_data(state.monitors), "daemons": to_json_data(state.daemons)}
    return print_result(options, data, build_text_rows(columns.daemon_columns(), columns.daemon_entries(state)))


def list_file_systems(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    table = build_text_rows(file_system_columns(state), state.file_systems)
    return print_result(options, to_json_data(state.file_systems), table, _("No entries."))


def list_osds(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    osds = sorted(state.osds, key=lambda osd: (osd.rack, osd.host, osd.id))
    location: list[Column[Osd]] = [
        Column(_("Rack"), lambda osd: osd.rack or None),
        Column(_("Host"), lambda osd: osd.host or None),
    ]
    table = build_text_rows([*location, *columns.osd_columns()], osds)
    osd_health = assess_health(options, "ceph", state)
    paths = [ceph_path("osds", osd.id) for osd in osds]
    data = osd_health.add_to_json(to_json_data(osds), paths)
    return print_result(options, data, osd_health.add_to_table(table, paths), _("No entries."))


def list_pools(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    data = [status_text.pool_json(state, pool) for pool in state.pools]
    pool_health = assess_health(options, "ceph", state)
    data = pool_health.add_to_json(data, list(map(pool_status_path, state.pools)))
    return print_result(options, data, status_text.pool_table(state, state.pools, pool_health), _("No entries."))


def show_pool(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    pool = require_pool(state, options.pool)
    pool_health = assess_health(options, "ceph", state)
    if options.json:
        print_json(pool_health.add_to_json([status_text.pool_json(state, pool)], [pool_status_path(pool)])[0])
        return Exit.OK
    print_table(status_text.pool_table(state, [pool], pool_health))
    print_line()
    for figure in pool_figures(state, pool):
        print_line(f"{figure.name}: {figure.value}")
    return Exit.OK


def list_images(session: Session, options: Namespace) -> Exit:
    """Print the images. Fail if a pool cannot be listed, so that a script never takes it for empty."""
    state = read_state(session, with_listings=True)
    if options.pool is not None and state.pool(options.pool) is None:
        raise NotFound(_("There is no pool “{name}”.").format(name=options.pool), field="pool")
    for pool, error in state.image_errors.items():
        if options.pool in (None, pool):
            title = _("The images of pool {pool} cannot be listed").format(pool=pool)
            raise ServiceDown(f"{title}: {error}", hint=_("Other pools can be listed with --pool."))
    if options.trash:
        trash = [image for image in state.trash if options.pool in (None, image.pool)]
        return print_result(
            options, to_json_data(trash), build_text_rows(columns.trash_columns(), trash), _("No entries.")
        )
    images = [image for image in state.images if options.pool in (None, image.pool)]
    data = [{**to_json_data(image), "mappings": to_json_data(state.mappings_of(image.spec))} for image in images]
    return print_result(options, data, build_text_rows(columns.image_columns(state), images), _("No entries."))


def show_image_usage(session: Session, options: Namespace) -> Exit:
    read_state(session)  # Finds an admin node that responds
    used = run_query(
        session, _("Measure usage"), lambda job: session.require_manager(CEPH).rbd_reader(job).used_bytes(options.image)
    )
    table = [(pgettext("RBD", "Image"), _("Used")), (options.image, format_size(used))]
    return print_result(options, {"image": options.image, "used": used}, table)
