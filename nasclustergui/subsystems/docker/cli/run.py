"""Handlers for `docker …`."""

import json
from argparse import Namespace
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.object_health import UNASSESSED, assess_health
from nasclustergui.console.objects import print_objects, select_objects
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result, print_table
from nasclustergui.console.terminal import print_line, print_stderr
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.text import printable
from nasclustergui.local.files import read_file, read_standard_input
from nasclustergui.session.session import Session
from nasclustergui.subsystems.docker import status_text
from nasclustergui.subsystems.docker.flags import FORM_FLAGS
from nasclustergui.subsystems.docker.logs import ContainerLogLine, ContainerLogQuery
from nasclustergui.subsystems.docker.model import Availability, DockerState
from nasclustergui.subsystems.docker.plans import images, objects, require_member, require_service, services, swarm
from nasclustergui.subsystems.docker.spec import masked_form_values, parse_labels, spec_from_input
from nasclustergui.subsystems.docker.subsystem import DOCKER


def read_state(session: Session) -> DockerState:
    """Read the state and report the nodes that failed. Raise ServiceDown if all of them did."""
    state = run_query(session, _("Read the Docker state"), session.require_manager(DOCKER).read_once)
    errors = [engine.error for engine in state.engines if engine.error]
    if errors and len(errors) == len(state.engines):
        raise ServiceDown(errors[0])
    for text in errors:
        print_stderr(text)
    return state


def split_node_and_name(session: Session, name: str) -> tuple[str, str]:
    """Split NODE/NAME. Raise InvalidInput if it is malformed or the node is unknown."""
    node, _slash, object_name = name.partition("/")
    if not object_name or session.profile.node(node) is None:
        text = _("“{name}” must have the form NODE/NAME, as shown by “list”, with a node of the profile.")
        raise InvalidInput(text.format(name=name), field="name")
    return node, object_name


def _read_content(file: str) -> bytes:
    """Return the content of a file; "-" is standard input."""
    return read_standard_input() if file == "-" else read_file(file)


# ---- Queries


def list_objects(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    rows = status_text.list_rows(state, options.kind)
    if not rows and state.swarm_id and not state.queried_manager and options.kind not in ("container", "volume"):
        raise ServiceDown(_("No Swarm manager is responding."))
    is_complete = not any(engine.error for engine in state.engines)
    rows = select_objects(options, rows, lambda row: row["name"], is_complete=is_complete)
    health = assess_health(options, "docker", state) if options.kind in ("service", "container") else UNASSESSED
    paths = status_text.row_paths(rows, options.kind)
    table = health.add_to_table(status_text.format_table(rows), paths)
    return print_objects(options, health.add_to_json(rows, paths), table, _("No entries."))


def show(session: Session, options: Namespace) -> Exit:
    """Show a service's settings, named after Docker's flags, and its tasks."""
    state = read_state(session)
    service = require_service(state, options.service)
    tasks = status_text.task_rows(state, service)
    flags = {flag: value for flag, value in masked_form_values(service.spec).items() if value}
    if not options.json:
        print_table([(flag, value if isinstance(value, str) else "  ".join(value)) for flag, value in flags.items()])
        print_line()
    return print_result(
        options, {"settings": flags, "tasks": tasks}, status_text.format_table(tasks), _("The service has no tasks.")
    )


def logs(session: Session, options: Namespace) -> Exit:
    """Print logs. With --json, each line is a separate object, since the output may never end."""
    if bool(options.container) == bool(options.services):
        raise InvalidInput(_("Specify services, or a container as NODE/NAME."), field="services")
    node, container = split_node_and_name(session, options.container) if options.container else ("", "")
    state = read_state(session) if options.services else DockerState()
    services = tuple(f"services/{require_service(state, name).name}" for name in options.services)
    query = ContainerLogQuery(services or (f"containers/{container}",), node, options.tail, options.follow)

    def on_lines(lines: Sequence[ContainerLogLine]) -> None:
        for line in lines:
            print_line(
                json.dumps(line._asdict()) if options.json else f"{line.position} | {_one_line(line.text)}",
                keep_nbsp=True,
            )

    run_query(
        session, _("Read the logs"), lambda job: session.require_manager(DOCKER).stream_logs(query, on_lines, job)
    )
    return Exit.OK


def _one_line(text: str) -> str:
    """Escape control characters. A progress bar's carriage return would overwrite the node and task prefix."""
    return "\t".join(map(printable, text.split("\t")))


# ---- Changes


def change(session: Session, options: Namespace) -> Exit:
    """Run a command that needs nothing but its arguments and the current state."""
    planners = {"service": _service_plan, "node": _node_plan, "swarm": _swarm_plan}
    return run_plan_command(session, planners.get(options.kind, _object_plan)(session, options), options)


def _service_plan(session: Session, options: Namespace) -> Plan:
    state = read_state(session)
    cluster = session.profile.name
    if options.action == "scale":
        return services.plan_scale(state, options.service, options.replicas, cluster)
    if options.action == "rebalance":
        return services.plan_rebalance(state, options.services, cluster)
    planners = {
        "rollback": services.plan_rollback,
        "restart": services.plan_restart,
        "pull": images.plan_pull,
        "delete": services.plan_remove,
    }
    return planners[options.action](state, options.service, cluster)


def _node_plan(session: Session, options: Namespace) -> Plan:
    state = read_state(session)
    cluster = session.profile.name
    if options.action in ("promote", "demote"):
        return swarm.plan_role(state, options.node, as_manager=options.action == "promote", cluster=cluster)
    availabilities = {"drain": Availability.DRAIN, "pause": Availability.PAUSE, "activate": Availability.ACTIVE}
    return swarm.plan_availability(state, options.node, availabilities[options.action], cluster)


def _swarm_plan(session: Session, options: Namespace) -> Plan:
    state = read_state(session)
    cluster = session.profile.name
    match options.action:
        case "init":
            node = session.profile.node(options.node)
            default_address = node.host if node else ""
            return swarm.plan_init(state, options.node, options.address or default_address, cluster)
        case "join":
            return swarm.plan_join(state, options.nodes, as_manager=options.manager, cluster=cluster)
        case "leave":
            return swarm.plan_leave(state, options.node, cluster)
        case "rotate-tokens":
            return swarm.plan_rotate_tokens(state, cluster)
        case "force-new-cluster":
            return swarm.plan_force_new_cluster(state, options.node, cluster)
    raise ValueError(options.action)


def _object_plan(session: Session, options: Namespace) -> Plan:
    """Plan a command on a container, network, secret, config or volume."""
    cluster = session.profile.name
    node = ""
    name = options.name
    if options.kind in ("container", "volume"):
        node, name = split_node_and_name(session, options.name)
    if options.kind == "container":
        action = "remove" if options.action == "delete" else options.action
        return objects.plan_container_action(read_state(session), node, name, action, cluster)
    if options.action == "create":
        content = _read_content(options.file) if "file" in options else b""
        return objects.plan_create_object(read_state(session), options.kind, name, content, cluster)
    return objects.plan_remove_object(read_state(session), options.kind, name, node, cluster)


def _run_planner(session: Session, options: Namespace, planner: Callable[..., Plan], *args: object) -> Exit:
    return run_plan_command(session, planner(*args, session.profile.name), options)


def create_or_update_service(session: Session, options: Namespace) -> Exit:
    """Create or update a service."""
    state = read_state(session)
    specified = _given_flags(options)
    if options.action == "create":
        return _run_planner(
            session, options, services.plan_create, state, spec_from_input(specified | {"name": options.service})
        )
    spec = spec_from_input(specified, require_service(state, options.service).spec)
    try:
        return _run_planner(session, options, services.plan_change, state, options.service, spec)
    except AlreadyInEffect as error:
        if "image" in specified:
            error.hint = _("For a newer image under the same tag, pull the service's image again.")
        raise


def _given_flags(options: Namespace) -> dict[str, Any]:
    """Return the service flags that were given."""
    values = {name: getattr(options, f"service_flag_{name}", None) for name in FORM_FLAGS}
    return {name: value for name, value in values.items() if value is not None}


def convert_container(session: Session, options: Namespace) -> Exit:
    """Convert a container to a service, after listing what cannot be carried over."""
    node, name = split_node_and_name(session, options.name)
    docker = session.require_manager(DOCKER)
    state = read_state(session)
    objects.require_container(state, node, name)
    spec, caveats = run_query(session, _("Inspect the container"), partial(docker.read_container_spec, node, name))
    for text in caveats:
        print_stderr(text)
    shared = run_query(session, _("Read the mounts"), docker.read_gluster_mount_points)
    nodes = set(session.nodes)
    on_all_nodes = tuple(path for path, mounted_on in shared.items() if nodes <= set(mounted_on))
    final_spec = spec_from_input(_given_flags(options), spec)
    planner = partial(services.plan_convert_container, shared_directories=on_all_nodes)
    return _run_planner(session, options, planner, state, node, name, final_spec)


def label(session: Session, options: Namespace) -> Exit:
    """Change a node's labels. "gpu" sets a label without a value, and "gpu=" removes it."""
    state = read_state(session)
    removed = {text[:-1] for text in options.labels if text.find("=") == len(text) - 1}
    labels = dict(require_member(state, options.node).labels) | parse_labels(options.labels)
    remaining_labels = {name: value for name, value in labels.items() if name not in removed}
    return _run_planner(session, options, swarm.plan_labels, state, options.node, remaining_labels)
