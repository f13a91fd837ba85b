"""The handlers of the `ceph` commands that make changes."""

import re
from argparse import Namespace
from collections.abc import Callable
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.cli.show import read_state
from nasclustergui.subsystems.ceph.flags.plans import plan_change_flags, plan_mute_check, plan_unmute_check
from nasclustergui.subsystems.ceph.images.mapping_plans import plan_map_image, plan_unmap_image
from nasclustergui.subsystems.ceph.images.plans import (
    plan_create_image,
    plan_delete_image,
    plan_delete_trashed_image,
    plan_resize_image,
    plan_restore_image,
    plan_trash_image,
)
from nasclustergui.subsystems.ceph.images.snapshot_plans import (
    plan_clone,
    plan_create_snapshot,
    plan_delete_snapshot,
    plan_flatten,
    plan_roll_back,
)
from nasclustergui.subsystems.ceph.osds.disk_plans import plan_add_osds, plan_remove_osd
from nasclustergui.subsystems.ceph.osds.plans import (
    plan_mark_in,
    plan_mark_out,
    plan_restart_osd,
    plan_reweight,
    plan_scrub,
)
from nasclustergui.subsystems.ceph.pools.model import ErasureCoding, FailureDomain, PoolChanges, PoolSpec
from nasclustergui.subsystems.ceph.pools.plans import plan_change_pool, plan_create_pool, plan_delete_pool
from nasclustergui.subsystems.ceph.validation import parse_bytes, parse_quota


def _run(
    session: Session, options: Namespace, make_plan: Callable[..., Plan], *arguments: object, **keywords: object
) -> Exit:
    """Read the state, and run the plan `make_plan(state, *arguments, cluster name, **keywords)`."""
    state = read_state(session, with_listings=True)
    return run_plan_command(session, make_plan(state, *arguments, session.profile.name, **keywords), options)


def create_pool(session: Session, options: Namespace) -> Exit:
    coding = None
    if options.erasure is not None:
        chunks = re.fullmatch(r"([0-9]{1,3})\+([0-9]{1,3})", options.erasure)
        if chunks is None:
            raise InvalidInput(_("“{name}” does not have the form {form}.").format(name=options.erasure, form="K+M"))
        data_chunks, coding_chunks = map(int, chunks.groups())
        coding = ErasureCoding(data_chunks, coding_chunks, FailureDomain(options.failure_domain or FailureDomain.HOST))
    elif options.failure_domain:
        raise InvalidInput(_("--failure-domain requires --erasure."))
    spec = PoolSpec(
        options.pool,
        replicas=options.size,
        erasure_coding=coding,
        pg_count=options.pg_num,
        application=options.application,
    )
    return _run(session, options, plan_create_pool, spec)


def change_pool(session: Session, options: Namespace) -> Exit:
    quota = None if options.max_bytes is None else parse_quota(options.max_bytes)
    changes = PoolChanges(
        size=options.size, min_size=options.min_size, quota_bytes=quota, quota_objects=options.max_objects
    )
    if changes == PoolChanges():
        raise InvalidInput(_("Give at least one of --size, --min-size, --max-bytes and --max-objects."))
    return _run(session, options, plan_change_pool, options.pool, changes)


def delete_pool(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_delete_pool, options.pool)


def create_image(session: Session, options: Namespace) -> Exit:
    return _run(
        session, options, plan_create_image, options.image, parse_bytes(options.size), data_pool=options.data_pool
    )


def resize_image(session: Session, options: Namespace) -> Exit:
    return _run(
        session, options, plan_resize_image, options.image, parse_bytes(options.size), allow_shrink=options.allow_shrink
    )


def flatten_image(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_flatten, options.image)


def map_image(session: Session, options: Namespace) -> Exit:
    return _run(
        session,
        options,
        plan_map_image,
        options.image,
        options.node,
        at_boot=options.at_boot,
        allow_other_clients=options.shared,
    )


def unmap_image(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_unmap_image, options.image, options.node)


def delete_image(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_delete_image if options.permanently else plan_trash_image, options.image)


def restore_image(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_restore_image, options.image, new_name=options.name)


def delete_trashed_image(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_delete_trashed_image, options.image)


def create_snapshot(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_create_snapshot, options.snapshot)


def clone_snapshot(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_clone, options.snapshot, options.image)


def roll_back(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_roll_back, options.snapshot)


def delete_snapshot(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_delete_snapshot, options.snapshot)


def add_osds(session: Session, options: Namespace) -> Exit:
    disks: dict[str, list[str]] = {}
    for argument in options.disks:
        node, _colon, disk = argument.partition(":")
        if not disk:
            raise InvalidInput(_("“{name}” does not have the form {form}.").format(name=argument, form="NODE:DISK"))
        if session.profile.node(node) is None:
            raise InvalidInput(_("The profile has no node “{node}”.").format(node=node))
        disks.setdefault(node, []).append(disk)
    surveys = tuple(run_without_progress("read", partial(session.nodes_manager.survey_disks, node)) for node in disks)
    return _run(session, options, plan_add_osds, surveys, disks)


def mark_out(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_mark_out, options.osd)


def mark_in(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_mark_in, options.osd)


def reweight(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_reweight, options.osd, options.weight)


def restart_osd(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_restart_osd, options.osd, force=options.force)


def scrub(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_scrub, options.osd, deep=options.deep)


def remove_osd(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_remove_osd, options.osd)


def change_flags(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_change_flags, {flag.lower(): options.action == "set" for flag in options.flags})


def mute_check(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_mute_check, options.code.upper(), seconds=options.duration)


def unmute_check(session: Session, options: Namespace) -> Exit:
    return _run(session, options, plan_unmute_check, options.code.upper())
