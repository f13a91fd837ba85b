"""The plan that benchmarks a volume: first the network, then the disks, then the volume itself."""

import json
from collections.abc import Iterator, Sequence
from dataclasses import replace
from urllib.parse import quote

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds, unit_is_active, verified_by_task_waiter
from nasclustergui.core.profile import Environment, Profile
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.undo import UNDO_ONLY_WHILE_RUNNING, cleanup_steps
from nasclustergui.core.units import format_size
from nasclustergui.machines.packages import install_step
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.benchmark import checks, commands
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkSettings, FioStatus, Workload
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume
from nasclustergui.subsystems.gluster.plans.steps import DRIVER, volume_resources

MAX_NETWORK_SECONDS = 3
LINK_TIME_LIMIT = 60  # Seconds
EXTRA_SECONDS = 300  # Added to a test's time limit for mounting, flushing and removing files.


@rebuildable_from_fresh_state
def plan_benchmark(
    volume: Volume, settings: BenchmarkSettings, fio: FioStatus, state: GlusterState, profile: Profile
) -> Plan:
    nodes = checks.participating_nodes(volume, settings, state)
    clients = checks.client_nodes(volume, settings)
    bricks = checks.measured_bricks(volume, settings)
    preparation = [_copy_program_step(node) for node in nodes]
    *tests, last_test = (*_network_steps(clients, bricks, settings), *_fio_steps(volume, clients, bricks, settings))
    result_args = {"volume": volume.name, "nodes": "\n".join(nodes), "settings": json.dumps(to_json_data(settings))}
    last_test = replace(
        last_test, background_task=WaitFor.BENCHMARK_RESULTS, driver_args={**last_test.driver_args, **result_args}
    )
    last_test = last_test.with_postconditions(verified_by_task_waiter(_("The results are saved on this workstation")))
    cleanup = [replace(step, driver_args={}) for step in cleanup_steps(preparation)]
    fio_seconds = (len(clients) + len(bricks)) * len(Workload) * (settings.workload_seconds + 1)
    return Plan(
        title=_("Benchmark volume {volume}").format(volume=volume.name),
        cluster=profile.name,
        steps=(
            *(install_step(node, ["fio"]) for node in fio.nodes_without_fio),
            *preparation,
            *tests,
            last_test,
            *cleanup,
        ),
        consequences=tuple(_consequences(volume, settings, profile)),
        undo_text=_("Nothing to undo: the test files are removed."),
        confirmation_name=volume.name,
        locked_resources=(*volume_resources(volume.name, "settings", "bricks"), "benchmark"),
        estimated_seconds=fio_seconds + len(clients) * len(bricks) * MAX_NETWORK_SECONDS,
        cancel_effect_text=_("If you cancel, the running test stops and removes its files. No results are saved."),
        icon="gauge",
    )


def _copy_program_step(node: str) -> Step:
    return Step(
        title=_("Copy the test program"),
        node=node,
        command=commands.install(),
        driver="nodes",
        undo_command=commands.remove(),
        undo_title=_("Remove the test program"),
        driver_args=SHOW_STDIN,
        postconditions=(command_succeeds(_("The test program is on the node"), commands.CHECK_INSTALLED),),
        undo_postconditions=(command_succeeds(_("The test program is removed"), commands.CHECK_REMOVED),),
        is_bookkeeping=True,
    )


def _network_steps(clients: Sequence[str], bricks: Sequence[Brick], settings: BenchmarkSettings) -> Iterator[Step]:
    hosts = {brick.node: brick.host for brick in bricks}
    time_limit = len(hosts) * LINK_TIME_LIMIT
    for node in hosts:
        if any(client != node for client in clients):
            yield Step(
                title=_("Listen on port {port} for the network test").format(port=settings.port),
                node=node,
                command=commands.listen(settings.port, time_limit=len(clients) * time_limit),
                driver="nodes",
                postconditions=(unit_is_active(commands.LISTENER_UNIT),),
            )
    seconds = min(settings.workload_seconds, MAX_NETWORK_SECONDS)
    for client in clients:
        if targets := [host for node, host in hosts.items() if node != client]:
            command = commands.run_test("network", settings.port, seconds, *targets, time_limit=time_limit)
            yield _test_step(_("Measure the network to {hosts}").format(hosts=", ".join(targets)), client, command)


def _fio_steps(
    volume: Volume, clients: Sequence[str], bricks: Sequence[Brick], settings: BenchmarkSettings
) -> Iterator[Step]:
    time_limit = len(Workload) * settings.workload_seconds + EXTRA_SECONDS
    bounds = (settings.file_size_mib, settings.workload_seconds)
    for brick in bricks:
        command = commands.run_test("disk", brick.path, *bounds, time_limit=time_limit)
        yield _test_step(_("Run fio on the disk of {brick}").format(brick=brick.name), brick.node, command)
    for client in clients:
        command = commands.run_test("volume", volume.name, quote(client, safe=""), *bounds, time_limit=time_limit)
        yield _test_step(_("Run fio on volume {volume}").format(volume=volume.name), client, command)


def _test_step(title: str, node: str, command: Command) -> Step:
    return Step(
        title=title,
        node=node,
        command=command,
        driver=DRIVER,
        risk=Risk.CAUTION,
        undo_text=_("Can be stopped at any time"),
        undo_command=commands.STOP_TEST_UNITS,
        driver_args={"undo": UNDO_ONLY_WHILE_RUNNING},
    )


def _consequences(volume: Volume, settings: BenchmarkSettings, profile: Profile) -> Iterator[Consequence]:
    load = _("The test saturates disks and network links, also for other volumes and services that use them.")
    if profile.environment is Environment.PROD:
        yield Consequence(Severity.WARN, _("This is a production cluster: its users will be slowed down"), load)
    else:
        yield Consequence(Severity.BUSY, _("Clients are slowed down while the test runs"), load)
    if volume.heal_pending:
        yield Consequence(
            Severity.WARN, _("Heals are pending: the benchmark delays them, and they lower the measured speed")
        )
    if is_on(volume.options.get("features.trash", "")):
        yield Consequence(Severity.WARN, _("The volume's trash directory keeps the removed test files"))
    if volume.is_geo_replicated:
        yield Consequence(Severity.INFO, _("Geo-replication also transfers the test files"))
    title = _("Up to {size} of test files are written per brick and removed again")
    yield Consequence(Severity.INFO, title.format(size=format_size(checks.needed_bytes(settings))))
