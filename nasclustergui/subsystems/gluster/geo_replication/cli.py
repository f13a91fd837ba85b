"""The command `gluster volume geo-replication`."""

from argparse import Namespace
from collections.abc import Mapping, Sequence
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_result
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import DASH, format_count
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import read_pool_and_volume, run_query
from nasclustergui.subsystems.gluster.geo_replication import plans
from nasclustergui.subsystems.gluster.geo_replication.model import GeoSession, SecondaryVolume, parse_target
from nasclustergui.subsystems.gluster.geo_replication.read import read_config, read_prerequisites, read_sessions
from nasclustergui.subsystems.gluster.model import GlusterState


def run(session: Session, options: Namespace) -> Exit:
    state, volume = read_pool_and_volume(session, options)
    sessions = run_query(session, read_sessions, volume.name)
    first, *rest = options.words
    if first == "status" and not rest:
        return _print_sessions(sessions, options)
    target = parse_target(first)
    cluster = session.profile.name
    match rest:
        case ["status", *_more]:
            return _print_sessions([geo_session for geo_session in sessions if geo_session.target == target], options)
        case ["create"] | ["create", "push-pem"]:
            prerequisites = run_query(session, read_prerequisites, target, state)
            plan = plans.plan_create(
                volume,
                target,
                prerequisites=prerequisites,
                sessions=sessions,
                state=state,
                cluster=cluster,
                start=not options.no_start,
            )
        case ["create", *_more]:
            raise InvalidInput(_("create only accepts push-pem, which is implied."))
        case ["config", *names] if len(names) < 2:
            return _print_config(run_query(session, read_config, _find_session(sessions, target)), names, options)
        case _:
            plan = _build_plan(session, _find_session(sessions, target), state, rest)
    return run_plan_command(session, plan, options)


def _find_session(sessions: Sequence[GeoSession], target: SecondaryVolume) -> GeoSession:
    match = next((geo_session for geo_session in sessions if geo_session.target == target), None)
    if match is None:
        targets = ", ".join(str(geo_session.target) for geo_session in sessions)
        raise NotFound(
            _("The volume has no geo-replication session to {target}.").format(target=target),
            hint=_("Existing sessions: {targets}.").format(targets=targets) if targets else "",
        )
    return match


def _build_plan(session: Session, geo_session: GeoSession, state: GlusterState, words: Sequence[str]) -> Plan:
    cluster = session.profile.name
    match words:
        case ["start" | "stop" as word, *force] if force in ([], ["force"]):
            planner = plans.plan_start if word == "start" else plans.plan_stop
            return planner(geo_session, state, cluster, force=bool(force))
        case ["pause" | "resume" as word]:
            return (plans.plan_pause if word == "pause" else plans.plan_resume)(geo_session, state, cluster)
        case ["delete", *reset] if reset in ([], ["reset-sync-time"]):
            return plans.plan_delete(geo_session, state, cluster, reset_sync_time=bool(reset))
        case ["config", option, value]:
            current_value = run_query(session, read_config, geo_session).get(option.replace("-", "_"), "")
            return plans.plan_config(
                geo_session, option, value=value, current_value=current_value, state=state, cluster=cluster
            )
    raise InvalidInput(
        _("“{arguments}” is not a geo-replication subcommand.").format(arguments=" ".join(words)),
        hint="gluster volume geo-replication NAME HOST::VOLUME status",
    )


def _print_sessions(sessions: Sequence[GeoSession], options: Namespace) -> Exit:
    table = [(_("Secondary"), _("Brick"), _("Status"), _("Crawl"), _("Last synced"), _("Failures"))]
    for geo_session in sessions:
        for worker in geo_session.workers:
            state = worker.status.value or worker.raw_status
            crawl = worker.crawl or DASH
            synced = worker.last_synced or DASH
            table.append(
                (
                    str(geo_session.target),
                    f"{worker.node}:{worker.brick}",
                    state,
                    crawl,
                    synced,
                    format_count(worker.failures),
                )
            )
    data = [session_json(geo_session) for geo_session in sessions]
    return print_result(options, data, table, _("The volume has no geo-replication sessions."))


def session_json(geo_session: GeoSession) -> dict[str, Any]:
    workers = [
        pick_by_json_names(worker, "node brick")
        | {"status": worker.status.value or worker.raw_status}
        | pick_by_json_names(worker, "crawl last_synced entry data meta failures")
        for worker in geo_session.workers
    ]
    return {"secondary": str(geo_session.target), "user": geo_session.target.user, "workers": workers}


def _print_config(config: Mapping[str, str], names: Sequence[str], options: Namespace) -> Exit:
    selected = {
        option: setting for option, setting in config.items() if not names or option == names[0].replace("-", "_")
    }
    if options.json:
        print_json(selected)
        return Exit.OK
    for name, value in sorted(selected.items()):
        print_line(f"{name}: {value}")
    return Exit.OK
