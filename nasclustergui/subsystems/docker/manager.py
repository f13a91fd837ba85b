"""Query Docker on all nodes in parallel, and one manager for the swarm."""

import json
import re
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from http import HTTPStatus
from itertools import chain
from operator import attrgetter
from typing import Any, NamedTuple, cast
from urllib.parse import quote

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import CommandFailed, CommandTimeout, NasError, NodeError, ServiceDown, UnexpectedOutput
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import Profile
from nasclustergui.core.recipe import PlanInputReader
from nasclustergui.execution.checks import CheckTable
from nasclustergui.machines.disks import read_gluster_mounts
from nasclustergui.recording.states import record_and_replay
from nasclustergui.remote.docker.client import (
    DEFAULT_TIMEOUT,
    DockerNotInstalled,
    NodeDockerClient,
    PodmanInsteadOfDocker,
)
from nasclustergui.remote.node import run_checked, run_query
from nasclustergui.subsystem import Cluster, Manager
from nasclustergui.subsystems.docker import parse, resource_usage
from nasclustergui.subsystems.docker.bind_mounts import (
    BindMountReading,
    MountInfo,
    data_binds,
    find_bind_mounts,
    mount_table_command,
    parse_mounts,
)
from nasclustergui.subsystems.docker.container_conversion import spec_from_container
from nasclustergui.subsystems.docker.driver import TASK_WAITERS, command_error
from nasclustergui.subsystems.docker.flags import split_assignment
from nasclustergui.subsystems.docker.logs import ContainerLogLine, ContainerLogQuery, LogStream, read_logs
from nasclustergui.subsystems.docker.model import (
    BindMount,
    Container,
    DockerEngine,
    DockerObject,
    DockerState,
    ServiceSpec,
    SwarmService,
)
from nasclustergui.subsystems.docker.parse import ApiObject, EngineSnapshot, SwarmSnapshot, reuse_unchanged
from nasclustergui.subsystems.docker.recording import replay_logs
from nasclustergui.subsystems.docker.resource_usage import UsageSamples

RECHECK_INTERVAL = 60.0  # how often a node without Docker, and other rarely changing facts, are checked again
LEADER_TIMEOUT = 2.0  # for requests that wait for the leader, which may be down
JOIN_TIMEOUT = 30.0  # Docker itself waits for 20 s
SWARM_COMMANDS = ("service", "stack", "node", "secret", "config", "network")  # commands that any manager can run
# for a command that fails because a volume is still in use or because of a concurrent change
MAX_ATTEMPTS = 4
RETRY_DELAY = 4.0
TOKEN_PATTERN = re.compile(r"SWMTKN-[\w-]+|SWMKEY-[\w+/-]+")  # these allow joining the swarm or unlocking a manager
INSPECT_BUDGET_SECONDS = 2.0  # time per poll for inspecting new containers; the rest follow in the next poll
NO_LEADER = "does not have a leader"


class _CachedResponse(NamedTuple):
    raw: bytes
    parsed: Any


class DockerManager(Manager[DockerState]):
    """Reads Docker's state and runs its plan steps. This is the application's `Manager`, not a Swarm manager.

    It caches responses, so that unchanged ones are not parsed again.
    """

    playback_fallback_state = DockerState()

    check_table = CheckTable("nasclustergui.subsystems.docker", "checks", "compose.checks")

    def __init__(self, cluster: Cluster) -> None:
        self._nodes = cluster.nodes
        self._profile = cluster.profile
        self._playback = cluster.playback
        self._clients: dict[str, NodeDockerClient] = {}
        self._snapshots: dict[str, EngineSnapshot] = {}
        self._no_docker_until: dict[str, float] = {}  # nodes without Docker → when to check again
        self._response_cache: dict[tuple[str, str], _CachedResponse] = {}
        # when to sample again, and the last two samples
        self._usage_samples: dict[str, tuple[float, UsageSamples, UsageSamples]] = {}
        self._unlisted_network_names: dict[str, str] = {}  # ID → name of networks that are not listed
        self._auto_remove: dict[str, dict[str, bool]] = {}  # by node and container ID; never changes
        self._encrypted_keys: dict[str, tuple[float, bool]] = {}  # by node: when to check again, and the result
        self._bind_mounts: dict[str, BindMountReading] = {}  # by node
        self.old_token_digests: dict[str, str] = {}  # by role, during a token rotation
        self._state = DockerState()
        self._manager_seen_at = time.monotonic()

    def apply_profile(self, profile: Profile) -> None:
        self._profile = profile

    def invalidate_cache(self) -> None:
        self._no_docker_until.clear()
        self._bind_mounts.clear()

    allow_retry = invalidate_cache

    def api_client(self, node: str) -> NodeDockerClient:
        if node not in self._clients:
            self._clients[node] = NodeDockerClient(self._nodes[node])
        return self._clients[node]

    # ---- Reading

    @record_and_replay
    def read(self, job: Job) -> DockerState:
        """Read the current state.

        If no node responds and Docker is known to be installed, raise the first node's error.
        """
        results = gather_outcomes(
            {node.name: partial(self._read_engine, node.name) for node in self._profile.nodes}, job
        )
        errors = [answer for answer in results.values() if isinstance(answer, NasError)]
        for node, answer in results.items():
            before = self._snapshots.get(node, EngineSnapshot(DockerEngine(node)))
            never_seen = not before.engine.version and isinstance(answer, NodeError)
            engine = replace(before.engine, error=str(answer), docker_missing=never_seen)
            unavailable = before._replace(engine=engine, nodes=(), leaderless=False)
            self._snapshots[node] = answer if isinstance(answer, EngineSnapshot) else unavailable
        snapshots = [self._snapshots[node] for node in results]
        if errors and len(errors) == len(results) and not all(snapshot.engine.docker_missing for snapshot in snapshots):
            raise _error_of_all_nodes(errors[0], list(results))
        swarm = self._read_swarm(snapshots, job)
        if swarm:
            self._manager_seen_at = time.monotonic()
        self._state = parse.build_state(
            snapshots,
            swarm,
            before=self._state,
            seconds_since_manager_seen=time.monotonic() - self._manager_seen_at,
            hosts=self._profile.node_names_by_host,
        )
        return self._state

    def _read_engine(self, node: str, job: Job) -> EngineSnapshot:
        """Query one node. Raise ServiceDown or a NodeError if that fails."""
        before = self._snapshots.get(node, EngineSnapshot(DockerEngine(node)))
        if time.monotonic() < self._no_docker_until.get(node, 0.0):
            return before
        try:
            listed = self._get_parsed(node, "/containers/json?all=1", job, parse.parse_containers)
            listed = self._with_auto_remove(node, listed, job)
            containers = reuse_unchanged(self._with_usage(node, listed, job), before.engine.containers)
            volumes = self._get_parsed(node, "/volumes", job, partial(parse.parse_volumes, node))
        except DockerNotInstalled as error:
            self._no_docker_until[node] = time.monotonic() + RECHECK_INTERVAL
            message = str(error) if isinstance(error, PodmanInsteadOfDocker) else ""
            self._snapshots[node] = EngineSnapshot(DockerEngine(node, message, docker_missing=True))
            return self._snapshots[node]
        engine = replace(before.engine, error="", docker_missing=False, containers=containers)
        snapshot = before._replace(engine=engine, volumes=volumes, nodes=(), leaderless=False)
        try:
            info = json.loads(
                self.api_client(node).request("/info", job, LEADER_TIMEOUT if engine.version else DEFAULT_TIMEOUT)
            )
            snapshot = parse.parse_engine(node, info, containers, volumes)
            snapshot = snapshot._replace(engine=self._with_bind_mounts(snapshot.engine, job))
            if snapshot.engine.is_manager and not snapshot.swarm_id:
                snapshot = snapshot._replace(engine=self._with_autolock(snapshot.engine, before.engine.autolock, job))
            if snapshot.engine.is_manager:
                snapshot = snapshot._replace(nodes=self._get_parsed(node, "/nodes", job, tuple))
        except CommandFailed as error:
            return snapshot._replace(leaderless=NO_LEADER in error.stderr)
        except ServiceDown:
            job.raise_if_cancelled()  # Docker is up, but its swarm information is waiting for a leader that is down
            if not snapshot.engine.version:  # Nothing is known yet, not even whether the node is in a swarm.
                raise
        return snapshot

    def _with_auto_remove(self, node: str, containers: tuple[Container, ...], job: Job) -> tuple[Container, ...]:
        """Inspect each new standalone container once, since Docker's container list does not show --rm."""
        known = self._auto_remove.get(node, {})
        auto_remove = {}
        deadline = time.monotonic() + INSPECT_BUDGET_SECONDS
        for container in containers:
            if container.id in known:
                auto_remove[container.id] = known[container.id]
            elif not container.service and container.state != "exited" and time.monotonic() < deadline:
                try:
                    details = self.inspect(node, "containers", container.id, job)
                except CommandFailed, ServiceDown:  # one stuck container; a step that stops it checks again
                    job.raise_if_cancelled()
                    details = None
                auto_remove[container.id] = bool(details and details["HostConfig"].get("AutoRemove"))
        self._auto_remove[node] = auto_remove
        return tuple(
            replace(container, auto_remove=True) if auto_remove.get(container.id) else container
            for container in containers
        )

    def _with_bind_mounts(self, engine: DockerEngine, job: Job) -> DockerEngine:
        """Add the bind mounts. They are read again when the set of containers changes, or after a minute."""
        containers = [container for container in engine.containers if data_binds(container)]
        ids = frozenset(container.id for container in containers)
        reading = self._bind_mounts.get(engine.node, BindMountReading())
        if not containers:
            return engine
        if reading.container_ids != ids or time.monotonic() >= reading.next_read_at:
            try:
                bind_mounts = self.read_bind_mounts(engine.node, containers, job)
            except CommandFailed, ServiceDown, NodeError:
                job.raise_if_cancelled()
                bind_mounts = reading.bind_mounts
            reading = BindMountReading(time.monotonic() + RECHECK_INTERVAL, ids, bind_mounts)
            self._bind_mounts[engine.node] = reading
        return replace(engine, bind_mounts=reading.bind_mounts)

    def read_bind_mounts(self, node: str, containers: Sequence[Container], job: Job) -> tuple[BindMount, ...]:
        """Read the file systems behind the bind mounts of these containers. Raise NasError if that fails."""

        def mounts_in(container: Container) -> list[MountInfo]:
            details = self.inspect(node, "containers", container.id, job)
            pid = details["State"].get("Pid") if details else 0
            return parse_mounts(self._nodes[node].run(mount_table_command(pid), job).stdout) if pid else []

        on_node = parse_mounts(run_checked(self._nodes[node], mount_table_command(), job).stdout)
        return tuple(find_bind_mounts(containers, on_node, mounts_in))

    def _with_autolock(self, engine: DockerEngine, last_known: bool, job: Job) -> DockerEngine:
        """Detect autolock from the key file, since a manager without a leader does not report the swarm's settings."""
        due, encrypted = self._encrypted_keys.get(engine.node, (0.0, last_known))
        if time.monotonic() >= due:
            try:
                encrypted = self.key_is_encrypted(engine, job)
            except CommandFailed, NodeError:
                job.raise_if_cancelled()
            self._encrypted_keys[engine.node] = (time.monotonic() + RECHECK_INTERVAL, encrypted)
        return replace(engine, autolock=encrypted)

    def key_is_encrypted(self, engine: DockerEngine, job: Job) -> bool:
        """Return whether the node's own key is encrypted with the unlock key. Raise CommandFailed or a NodeError."""
        key_file = f"{engine.data_root}/swarm/certificates/swarm-node.key"
        command = Command(
            ("grep", "-qE", "^(Proc-Type: 4,|-----BEGIN )ENCRYPTED", key_file), include_in_recording=False
        )
        result = self._nodes[engine.node].run(command.as_side_effect_free(), job)
        if result.status > 1:
            raise CommandFailed(engine.node, str(command), result.status, result.stderr)
        return result.status == 0

    def inspect(self, node: str, kind: str, name: str, job: Job) -> ApiObject | None:
        """Inspect one of a node's "containers" or "images". Return None if it does not exist."""
        try:
            response = self.api_client(node).request(f"/{kind}/{quote(name, safe='/:@')}/json", job)
        except CommandFailed as error:
            if error.status == HTTPStatus.NOT_FOUND:
                return None
            raise
        return cast(ApiObject, json.loads(response))

    def read_join_token(self, role: str, job: Job) -> Secret:
        """Return the join token for the role "manager" or "worker"."""
        swarm = json.loads(
            self.api_client(self._responsive_manager(self._manager_node(job), job)).request("/swarm", job)
        )
        return Secret(swarm["JoinTokens"][role.capitalize()])

    def _with_usage(self, node: str, containers: tuple[Container, ...], job: Job) -> tuple[Container, ...]:
        """Return the containers with their CPU and memory usage."""
        due, current, before = self._usage_samples.get(node, (0.0, {}, {}))
        if time.monotonic() >= due and any(container.state == "running" for container in containers):
            try:
                before = current
                current = run_query(self._nodes[node], resource_usage.usage_query(), job)
            except NodeError:
                job.raise_if_cancelled()
            self._usage_samples[node] = time.monotonic() + resource_usage.SAMPLE_INTERVAL, current, before
        return resource_usage.with_usage(containers, current, before)

    def _read_swarm(self, snapshots: Sequence[EngineSnapshot], job: Job) -> SwarmSnapshot | None:
        """Read the swarm from the manager with the best view of it. Return None if no manager responds."""

        def rank(snapshot: EngineSnapshot) -> tuple[bool, bool, bool, int]:
            is_same_swarm = snapshot.swarm_id == self._state.swarm_id
            is_current = snapshot.engine.node == self._state.queried_manager
            # after a forced new cluster, the old managers have the same swarm ID
            return is_same_swarm, snapshot.has_quorum, is_current, len(snapshot.nodes)

        snapshot = max((snapshot for snapshot in snapshots if snapshot.nodes), key=rank, default=None)
        if snapshot is None:
            return None
        node = snapshot.engine.node
        try:
            kinds = "network", "secret", "config"
            objects = {
                kind: self._get_parsed(node, f"/{kind}s", job, partial(parse.parse_objects, kind)) for kind in kinds
            }
            tasks = self._get_parsed(node, "/tasks", job, parse.parse_tasks)
            services = self._get_parsed(
                node, "/services", job, partial(self._parse_services, node, objects["network"], job)
            )
        except CommandFailed, ServiceDown, NodeError:
            job.raise_if_cancelled()
            return None
        known = {service.id: service.tasks for service in self._state.services}
        with_tasks = (
            parse.with_tasks(service, reuse_unchanged(tasks.get(service.id, ()), known.get(service.id, ())))
            for service in services
        )
        return SwarmSnapshot(snapshot, tuple(with_tasks), tuple(chain(*objects.values())))

    def _parse_services(
        self, node: str, networks: Sequence[DockerObject], job: Job, raw: Sequence[ApiObject]
    ) -> tuple[SwarmService, ...]:
        """Parse the services. The swarm's ID for the host network is in no list, so its name is looked up once."""
        names = {network.id: network.name for network in networks}
        for network_id in {network_id for item in raw for network_id in parse.network_ids(item)} - {
            *names,
            *self._unlisted_network_names,
        }:
            self._unlisted_network_names[network_id] = json.loads(
                self.api_client(node).request(f"/networks/{network_id}", job)
            )["Name"]
        services = (parse.parse_service(item, self._unlisted_network_names | names) for item in raw)
        return tuple(sorted(services, key=attrgetter("name")))

    def _get_parsed[T](self, node: str, path: str, job: Job, parse: Callable[[Any], T]) -> T:
        """Return the parsed response for an API path, reusing the previous result if the response is unchanged."""
        raw = self.api_client(node).request(path, job)
        cached = self._response_cache.get((node, path))
        if cached is None or cached.raw != raw:
            try:
                cached = _CachedResponse(raw, parse(json.loads(raw)))
            except (KeyError, TypeError, ValueError, AttributeError) as error:
                text = _("{node}: Docker returned an unexpected response.").format(node=node)
                raise UnexpectedOutput(text, details=f"GET {path}: {error!r}") from error
            self._response_cache[node, path] = cached
        return cast(T, cached.parsed)

    def stream_logs(
        self, query: ContainerLogQuery, on_lines: Callable[[Sequence[ContainerLogLine]], None], job: Job
    ) -> None:
        """Deliver past log lines in batches to `on_lines`, then follow if requested. This call blocks.

        Raise CommandFailed if Docker cannot read the logs, or ServiceDown, a NodeError or Cancelled.
        """
        if self._playback is not None:
            on_lines(replay_logs(self._playback, query))
            return
        origin = None if query.node else partial(self._task_origin, job)
        node = self.api_client(query.node or self._manager_node(job))
        streams = {path: partial(node.stream, f"/{path}/logs") for path in query.api_paths}
        logs = {
            path: LogStream(stream, (query.node, path.partition("/")[2]), origin) for path, stream in streams.items()
        }
        read_logs(logs, query, on_lines, job)

    def _task_origin(self, job: Job, labels: str) -> tuple[str, str]:
        """Return the node and name ("web.2") of a task, given the labels in one of its log lines."""
        task_labels = dict(split_assignment(part) for part in labels.replace("com.docker.swarm.", "").split(","))
        member = self._state.members_by_id.get(task_labels["node.id"])
        service = next(
            (service.name for service in self._state.services if service.id == task_labels["service.id"]), ""
        )
        node_name = member.name if member else ""
        try:
            slot = json.loads(
                self.api_client(self._state.queried_manager).request(f"/tasks/{task_labels['task.id']}", job)
            ).get("Slot")
        except CommandFailed:  # the task has been pruned
            slot = ""
        return node_name, f"{service}.{slot or node_name}"

    def _manager_node(self, job: Job) -> str:
        """Return the manager node to query about the swarm."""
        state = self._state if self._state.queried_manager else self.read(job)
        if not state.queried_manager:
            raise ServiceDown(_("No Swarm manager is responding."))
        return state.queried_manager

    # ---- Plan steps

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run a step's `api_client` command on its node.

        Swarm commands fall back to another manager if that node is unavailable.

        Raise CommandFailed if Docker rejects the command, or a NodeError.
        """
        argv = command.argv[command.argv.index("docker") :] if "docker" in command.argv else ()
        if argv[1:3] == ("swarm", "join"):
            return self._join(node, argv, job)
        if argv[1:3] == ("swarm", "unlock"):
            return self._unlock(node, command, job)
        if len(argv) > 1 and (argv[1] in SWARM_COMMANDS or argv[1:3] == ("swarm", "join-token")):
            node = self._responsive_manager(node, job)
        for _try in range(MAX_ATTEMPTS):
            result = self._nodes[node].run(command, job)
            if "volume is in use" in result.stderr:  # possibly by the stopping tasks of a removed service
                job.sleep(RETRY_DELAY)
            elif "update out of sequence" not in result.stderr:  # Docker changed the object at the same time
                break
        if result.status:
            raise command_error(node, command, result)
        return replace(result, stdout=TOKEN_PATTERN.sub("***", result.stdout))

    def _responsive_manager(self, node: str, job: Job) -> str:
        """Return this node, or another manager if its Docker is not responding."""
        managers = [
            engine
            for engine in self._state.engines
            if engine.is_manager and engine.swarm_node_id in self._state.members_by_id
        ]
        others = [engine.node for engine in managers if engine.node != node]
        for other in (node, *others):
            try:
                self.api_client(other).request("/swarm", job, LEADER_TIMEOUT)
            except ServiceDown, NodeError:
                job.raise_if_cancelled()
                continue
            except CommandFailed:  # the command itself will report this
                pass
            if other != node:
                job.write_output(
                    other, _("{node} is unavailable; using {other} instead.").format(node=node, other=other)
                )
            return other
        return node

    def _join(self, node: str, argv: Sequence[str], job: Job) -> Result:
        """Join through the API, so that the token never appears on a command line."""
        # In the token's place, the command has a masked placeholder that ends with the role.
        placeholder = str.__str__(argv[4])
        token = self.read_join_token("manager" if placeholder.endswith("manager") else "worker", job)
        request = {"RemoteAddrs": [argv[-1]], "ListenAddr": "0.0.0.0:2377", "JoinToken": token}
        if "--availability=pause" in argv:
            request["Availability"] = "pause"
        self.api_client(node).request("/swarm/join", job, JOIN_TIMEOUT, request)
        return Result(0, _("{node} joined the swarm.").format(node=node))

    def _unlock(self, node: str, command: Command, job: Job) -> Result:
        """Unlock a manager.

        With the correct key, Docker responds only once there is a leader, which may need the next manager.
        """
        try:
            result = self._nodes[node].run(command, job)
        except CommandTimeout:
            return Result(0, _("{node} is waiting for other managers.").format(node=node))
        if result.status:
            raise command_error(node, command, result)
        return result

    def wait_for_task(self, step: Step, job: Job) -> None:
        """Wait for the work that the step's command has started, such as a rolling update."""
        if step.background_task:
            TASK_WAITERS[step.background_task](self.read, step, job)

    # ---- Other queries

    def read_container_spec(self, node: str, container: str, job: Job) -> tuple[ServiceSpec, tuple[str, ...]]:
        """Return a container's settings as a service spec, and notes on what cannot be carried over."""
        raw = json.loads(self.api_client(node).request(f"/containers/{container}/json", job))
        try:
            image = json.loads(self.api_client(node).request(f"/images/{raw['Image']}/json", job))["Config"]
        except CommandFailed:  # the image has been removed
            image = None
        return spec_from_container(raw, image)

    def read_gluster_mount_points(self, job: Job) -> Mapping[str, tuple[str, ...]]:
        """Map the mount point of each GlusterFS volume to the nodes that have it mounted."""
        return read_gluster_mounts({node.name: self._nodes[node.name] for node in self._profile.nodes}, job)

    def plan_input_readers(self) -> Mapping[type, PlanInputReader]:
        """Return how to read a fresh state when a plan is rebuilt just before it runs."""
        return {DockerState: lambda _old, replanner: replanner.read_cached(DockerState, self.read)}


def _error_of_all_nodes(first_error: NasError, nodes: Sequence[str]) -> NasError:
    """Add that the other nodes fail too. Connection errors stay as they are, since the nodes' status covers them."""
    if len(nodes) == 1 or isinstance(first_error, NodeError):
        return first_error
    others = _("Docker on {nodes} cannot be read either.").format(nodes=summarize_names(nodes[1:]))
    return ServiceDown(join_sentences(str(first_error), others), hint=first_error.hint)
