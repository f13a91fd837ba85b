"""Plan the benchmark of a share."""

import posixpath
from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, as_bookkeeping, sharing_earlier_undo
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.profile import Environment, Profile
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.undo import UNDO_ONLY_WHILE_RUNNING, cleanup_steps
from nasclustergui.core.units import format_size
from nasclustergui.machines.files import files_deleted_postcondition, write_files_step
from nasclustergui.subsystems.share.benchmark import commands
from nasclustergui.subsystems.share.benchmark.checks import HasRoomForBenchmark
from nasclustergui.subsystems.share.benchmark.target import TEST_SHARE, BenchmarkTarget, benchmark_target
from nasclustergui.subsystems.share.model.benchmark import (
    ENTRIES_RANGE,
    FILE_SIZE_MIB_RANGE,
    SMALL_FILES_RANGE,
    BenchmarkPhase,
    ShareBenchmarkSettings,
)
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.samba.round_trip_steps import remove_hidden_share_step, store_hidden_share_step


@rebuildable_from_fresh_state
def plan_benchmark_share(
    state: ShareState,
    name: str,
    settings: ShareBenchmarkSettings,
    profile: Profile,
    phase: BenchmarkPhase = BenchmarkPhase.ONLY,
) -> Plan:
    """`name` is an SMB share or an NFS export."""
    _validate(settings)
    target = benchmark_target(state, name, settings.node)
    preparation = list(_preparation_steps(target, settings))
    return Plan(
        title=_("Benchmark share {name}").format(name=name),
        cluster=profile.name,
        steps=(*preparation, _measure_step(target, settings, phase), *cleanup_steps(preparation)),
        consequences=tuple(_consequences(target, settings, profile)),
        undo_text=_("Nothing to undo: the test files are removed."),
        confirmation_name=name,
        locked_resources=("benchmark", "probes", f"gluster/{target.volume}/bricks"),
        cancel_effect_text=_("If you cancel, the test stops and its files are removed."),
        icon="gauge",
    )


def _validate(settings: ShareBenchmarkSettings) -> None:
    size_text = _("The file size must be from {lowest} to {highest} MiB.")
    count_text = _("The number of files must be from {lowest} to {highest}.")
    for field, value, allowed, text in (
        ("size", settings.file_size_mib, FILE_SIZE_MIB_RANGE, size_text),
        ("files", settings.small_files, SMALL_FILES_RANGE, count_text),
        ("entries", settings.entries, ENTRIES_RANGE, count_text),
    ):
        if value not in allowed:
            raise InvalidInput(text.format(lowest=allowed[0], highest=allowed[-1]), field=field)


def _preparation_steps(target: BenchmarkTarget, settings: ShareBenchmarkSettings) -> Iterator[Step]:
    node = target.node
    exists = _("{path} exists").format(path=commands.FOLDER)
    create_folder = Step(
        title=_("Prepare the directory {path}").format(path=commands.FOLDER),
        node=node,
        command=commands.CREATE_FOLDER,
        driver=DRIVER,
        undo_command=commands.remove_command(target.directory),
        undo_title=_("Remove the test program and the test files"),
        postconditions=(command_succeeds(exists, Command(("test", "-d", commands.FOLDER))),),
        undo_postconditions=(files_deleted_postcondition(commands.FOLDER, target.directory),),
        is_bookkeeping=True,
    )
    has_room = HasRoomForBenchmark(
        node, posixpath.dirname(target.directory), settings.needed_bytes, settings.needed_inodes
    )
    yield with_preconditions(create_folder, has_room)
    copy = write_files_step(node, _("Copy the test program"), commands.program_files())
    yield as_bookkeeping(sharing_earlier_undo(copy))
    if target.smb_parameters:
        removal = remove_hidden_share_step(node, TEST_SHARE)
        yield replace(
            store_hidden_share_step(node, TEST_SHARE, target.smb_parameters),
            undo_command=removal.command,
            undo_title=removal.title,
            undo_postconditions=removal.postconditions,
        )


def _measure_step(target: BenchmarkTarget, settings: ShareBenchmarkSettings, phase: BenchmarkPhase) -> Step:
    protocols = ", ".join(protocol.upper() for protocol in target.clients)
    return Step(
        title=_("Write, read and list test files over {protocols}").format(protocols=protocols),
        node=target.node,
        command=commands.measure_command(target.directory, commands.settings_json(settings, target.clients), phase),
        driver=DRIVER,
        risk=Risk.CAUTION,
        undo_text=_("Can be stopped at any time"),
        undo_command=commands.STOP,
        driver_args={"undo": UNDO_ONLY_WHILE_RUNNING},
    )


def _consequences(target: BenchmarkTarget, settings: ShareBenchmarkSettings, profile: Profile) -> Iterator[Consequence]:
    load = _("The test saturates disks and network links, also for other volumes and services that use them.")
    if profile.environment is Environment.PROD:
        yield Consequence(Severity.WARN, _("This is a production cluster: its users will be slowed down"), load)
    else:
        yield Consequence(Severity.BUSY, _("Clients are slowed down while the test runs"), load)
    title = _("Up to {size} of test files are written to volume {volume} and removed again")
    text = _(
        "They are in a hidden directory. "
        "The client runs on {node}, so your users' network and SMB encryption are not measured."
    )
    yield Consequence(
        Severity.INFO,
        title.format(size=format_size(settings.needed_bytes), volume=target.volume),
        text.format(node=target.node),
    )
