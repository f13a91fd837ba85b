"""Save K3s's settings and a snapshot of its datastore, and restore them as its documentation describes."""

from collections.abc import Iterator
from dataclasses import replace
from uuid import uuid4

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.config_copy import read_files
from nasclustergui.machines.scripts import run_tagged_script, shell, unexpected_output_error
from nasclustergui.machines.service_catalog import K3S
from nasclustergui.machines.unit_files import read_service_start_config
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup import BackupService, RestoreSteps, RestoreTarget, SavedService, ServiceFacts
from nasclustergui.subsystem.rebuild import RebuildStage
from nasclustergui.subsystem.restore_programs import read_program_facts, read_program_steps
from nasclustergui.subsystems.k3s.commands import DRIVER
from nasclustergui.subsystems.k3s.hosts.model import Datastore, K3sHost
from nasclustergui.subsystems.k3s.hosts.plans import (
    START_TIMEOUT_SECONDS,
    recovery_conditions,
    snapshot_command,
    untested_plan_warning,
)
from nasclustergui.subsystems.k3s.hosts.read import merge_settings, read_host, survey_hosts
from nasclustergui.subsystems.k3s.install.plans import packet_filter_warning, require_default_route
from nasclustergui.subsystems.k3s.install.read import read_target
from nasclustergui.subsystems.k3s.rebuild.plans import EMBEDDED_ETCD
from nasclustergui.subsystems.k3s.rebuild.template import REFERENCED_FILE

_LOCAL_DATASTORES = (Datastore.SQLITE, Datastore.EMBEDDED_ETCD)
_FIND_LOCAL_VOLUMES = 'ls "$1" 2>/dev/null | sed "s/^/@volume /"; echo @end'


def backup_services() -> Iterator[BackupService]:
    yield BackupService(
        key="k3s",
        title=K3S.title,
        stage=RebuildStage.MONITORING,  # Nodes may join through a load balancer.
        paths=("/etc/rancher", "/usr/local/bin/k3s*.sh"),
        ports=(K3S,),
        in_use_test="test -e /etc/rancher/node/password || ls /var/lib/rancher/k3s/*/*.crt",
        is_required=True,
        read_facts=_read_node,
        read_data=_read_snapshot,
        read_steps=_read_restore_steps,
    )


def _read_node(cluster: Cluster, name: str, job: Job) -> ServiceFacts:
    node = cluster.nodes[name]
    host = read_host(node, job)
    if not host.unit:
        return {}
    start = read_service_start_config(node, f"{host.unit}.service", job)
    config_paths = (host.config_file, f"{host.config_file}.d")
    files = read_files(node, config_paths, job)
    configs = [
        file.text for path, file in files.items() if path == host.config_file or path.endswith((".yaml", ".yml"))
    ]
    settings = merge_settings(start.environment, configs, start.argv)
    storage = settings.get("default-local-storage-path", [f"{host.data_dir}/storage"])[-1]
    paths = (
        *config_paths,
        *(f"{host.data_dir}/server/{file}" for file in ("token", "manifests")),
        *(path.removeprefix("-") for path in start.settings.get("EnvironmentFile", ())),
        *(path for flag in ("token-file", "agent-token-file") for path in settings.get(flag, ())),
        *(path for values in settings.values() for value in values for path in REFERENCED_FILE.findall(value)),
    )
    return {
        **read_program_facts(node, start.argv[0], job),
        "unit": (f"{host.unit}.service",),
        "path": paths,
        "data-dir": (host.data_dir,),
        "datastore": (host.datastore.value,) if host.is_server else (),
        "node-name": (host.kube_node_name,),
        "joins": (*settings.get("server", ()), *settings.get("url", ())),
        "command": (*(f"{variable}={value}" for variable, value in start.environment.items()), *start.argv),
        "volume": tuple(run_tagged_script(node, job, _FIND_LOCAL_VOLUMES, storage).get("volume", ())),
    }


def _read_snapshot(cluster: Cluster, job: Job) -> dict[str, str]:
    servers = survey_hosts(cluster.nodes, job).servers
    if any(host.datastore is Datastore.EXTERNAL for host in servers):
        return {}
    host = next((host for host in servers if host.is_running and host.datastore in _LOCAL_DATASTORES), None)
    if host is None:
        raise InvalidInput(_("No K3s server is ready."))
    archive = f"{host.data_dir}/server/backup-{uuid4().hex}.tar.gz"
    save = snapshot_command(host, archive)
    command = shell(load_compact_script("k3s", "print_snapshot.sh"), archive, *save.argv, timeout=save.timeout)
    result = cluster.nodes[host.profile_node].run(replace(command, include_in_recording=False), job)
    if result.status:  # The output contains the token.
        raise unexpected_output_error(host.profile_node, replace(result, stdout=""), hint=result.stderr[-300:])
    return {"snapshot.tar.gz": result.stdout.rpartition("\n")[2]}


def _read_restore_steps(cluster: Cluster, target: RestoreTarget, job: Job) -> RestoreSteps:
    servers = {node: saved for node, saved in target.saved.items() if saved.fact("datastore")}
    founders = [node for node, saved in servers.items() if not saved.fact("joins")]
    if any(saved.fact("datastore") not in _LOCAL_DATASTORES for saved in servers.values()):
        return RestoreSteps.left_to_administrator(_("Not every server has its own datastore."))
    if not target.data:
        return RestoreSteps.left_to_administrator(_("The backup has no snapshot."))
    if len(founders) != 1:
        return RestoreSteps.left_to_administrator(
            _("Exactly one restored server must be without the setting “server”.")
        )
    (founder,) = founders
    for node in target.saved:
        require_default_route(read_target(cluster.nodes[node], address="", job=job))
    # etcd accepts one new member at a time.
    ordered = dict.fromkeys((founder, *(node for node in (*servers, *target.saved) if target.saved[node].active_units)))
    return RestoreSteps(
        installation=tuple(read_program_steps(cluster, target.saved, job)),
        before_start=tuple(_datastore_steps(target, founder)),
        recovery=tuple(_start_step(node, target.saved[node]) for node in ordered),
        ports=(EMBEDDED_ETCD,) if len(servers) > 1 else (),
        consequences=(untested_plan_warning(), packet_filter_warning()),
        left_out=tuple(_local_volumes(target)),
    )


def _datastore_steps(target: RestoreTarget, node: str) -> Iterator[Step]:
    saved = target.saved[node]
    data_dir = saved.fact("data-dir")
    script = load_compact_script("k3s", "unpack_snapshot.sh")
    unpack = shell(script, saved.fact("datastore"), data_dir, stdin=target.data["snapshot.tar.gz"].encode())
    yield from target.progress.once("k3s-snapshot", _("Unpack the K3s snapshot"), node, unpack)
    if saved.fact("datastore") == Datastore.EMBEDDED_ETCD:
        words = saved.facts["command"]
        argv = ("bash", "-c", load_compact_script("k3s", "reset_cluster.sh"), "bash", data_dir, str(len(words)))
        reset = Command(argv, stdin="".join(f"{word}\0" for word in words).encode())
        yield from target.progress.once("k3s-reset", _("Reset K3s to the snapshot"), node, reset)


def _start_step(node: str, saved: SavedService) -> Step:
    """The kubelet itself is asked, because the snapshot lists the node as ready."""
    title = _("Start {service}").format(service=K3S.title)
    step = unit_step(node, title, UnitVerb.START, saved.fact("unit"), timeout=2 * START_TIMEOUT_SECONDS)
    host = K3sHost(node, is_server=bool(saved.fact("datastore")), kube_node_name=saved.fact("node-name"))
    return replace(step, driver=DRIVER).with_postconditions(*recovery_conditions(host))


def _local_volumes(target: RestoreTarget) -> Iterator[str]:
    for node, saved in target.saved.items():
        if names := saved.facts.get("volume"):
            title = _("The data of these volume claims existed only on {node}: {names}.")
            advice = _(
                "Their pods may start with empty volumes or stay pending. Scale them down until the data is back."
            )
            yield join_sentences(title.format(node=node, names=summarize_names(names)), advice)
