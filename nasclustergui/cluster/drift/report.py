"""Collect all configuration drift, and plan to enforce, adopt or ignore it."""

import json
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from functools import partial
from typing import Any, NamedTuple

from nasclustergui.cluster.drift import node_settings
from nasclustergui.cluster.drift.local_settings import read_local_settings_drift
from nasclustergui.cluster.drift.needs import read_need_drifts
from nasclustergui.cluster.drift.node_settings import not_compared_drift
from nasclustergui.cluster.drift.recording import RecordedDrift, record_drift, replay_drift
from nasclustergui.cluster.programs.drift import program_drifts
from nasclustergui.cluster.reboot.drift import unit_drifts
from nasclustergui.core.clock import wall_time
from nasclustergui.core.drift import Drift, DriftIgnoreEntry
from nasclustergui.core.errors import InvalidInput, NasError, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import plan_time
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.local.files import read_limited, save_text
from nasclustergui.local.paths import data_dir
from nasclustergui.recording.retention import cluster_recordings_dir
from nasclustergui.registry import configured_subsystems
from nasclustergui.session import shared_settings
from nasclustergui.session.desired.needs import DRIFT_PREFIX, require_current_state
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import Subsystem


class DriftReport(NamedTuple):
    """All drift at one point in time, most severe first.

    Attributes:
        store: Where ignored entries are stored, or None if that is this workstation.
    """

    drifts: tuple[Drift, ...] = ()
    read_at: float = 0.0
    store: StoreKind | None = StoreKind.ETCD

    def get(self, key: str) -> Drift:
        """Return the drift with this `key`, which the command line shows as its ID. Raises NotFound."""
        if matches := [item for item in self.drifts if item.key == key]:
            return matches[0]
        raise NotFound(_("There is no drift with the ID “{key}”.").format(key=key), field="key")

    @property
    def unignored_drifts(self) -> tuple[Drift, ...]:
        """The entries that are not ignored."""
        return tuple(item for item in self.drifts if not item.ignore_entry)


def read_drift(session: Session, state: ClusterState, job: Job) -> DriftReport:
    """Compare everything with the desired state, using the latest cluster `state`.

    Anything that cannot be compared is reported as drift of unknown severity. During playback, a recent recorded
    comparison takes precedence.
    """
    if session.playback is not None and (recorded := replay_drift(session.playback)) is not None:
        return _recorded_report(session, state, recorded, job)
    report = _compare(session, state, job)
    if session.recorder is not None:
        record_drift(session.recorder, report.drifts)
    return report


def _recorded_report(session: Session, state: ClusterState, recorded: RecordedDrift, job: Job) -> DriftReport:
    """Return a recorded comparison. Only the sources that had drift are compared again, to obtain their plans."""
    sources = {drift.key.partition("/")[0] for drift in recorded.drifts}
    tasks = {item.name: item.run for item in _comparisons(session, state) if item.source in sources}
    answers = (answer for answer in gather_outcomes(tasks, job).values() if not isinstance(answer, NasError))
    compared = {drift.key: drift for answer in answers for drift in answer}
    drifts = (_with_plans_of(drift, compared.get(drift.key, drift)) for drift in recorded.drifts)
    return DriftReport(tuple(drifts), recorded.compared_at, cluster_store_kind(session.profile))


def _with_plans_of(drift: Drift, other: Drift) -> Drift:
    """Return the recorded drift with the planning functions of `other`, since functions cannot be recorded.

    If both found the same values, the texts are taken as well, because those of `other` are in the current language.
    """
    if drift.values == other.values:
        drift = drift._replace(setting=other.setting, explanation=other.explanation)
    return drift._replace(enforce_plan_factory=other.enforce_plan_factory, adopt_plan_factory=other.adopt_plan_factory)


class _Comparison(NamedTuple):
    """A part of the whole comparison. The keys of its drifts start with `source`; `name` is shown if it fails."""

    source: str
    name: str
    run: Callable[[Job], Iterable[Drift]]


def _comparisons(session: Session, state: ClusterState) -> Iterator[_Comparison]:
    for subsystem in configured_subsystems(session.profile):
        yield _Comparison(subsystem.id, subsystem.name, partial(_subsystem_drift, session, state, subsystem))
    yield _Comparison("nodes", _("Nodes"), lambda job: tuple(node_settings.read_node_drift(session, job)))
    if session.playback is None:
        yield _Comparison("settings", _("Settings on this workstation"), partial(read_local_settings_drift, session))
        if online := [node.name for node in state.nodes.nodes if node.online]:
            from nasclustergui.cluster.administrators.drift import read_key_drift, read_profile_drift  # Slow to import.

            yield _Comparison("settings", _("Node list"), partial(read_profile_drift, session, online))
            yield _Comparison("nodes", _("SSH keys"), partial(read_key_drift, session, online))
        for node in state.nodes.nodes:
            if node.online:
                name = _("Units on {node}").format(node=node.name)
                yield _Comparison("nodes", name, partial(unit_drifts, session.nodes[node.name], state))
                name = _("Programs on {node}").format(node=node.name)
                yield _Comparison("nodes", name, partial(program_drifts, session.nodes[node.name]))


def _compare(session: Session, state: ClusterState, job: Job) -> DriftReport:
    tasks: dict[str, Callable[[Job], Any]] = {item.name: item.run for item in _comparisons(session, state)}
    results: dict[str, Any] = gather_outcomes(
        {**tasks, DRIFT_PREFIX: lambda inner: shared_settings.read(session, DRIFT_PREFIX, inner)}, job
    )
    stored_settings = results.pop(DRIFT_PREFIX)
    ignored = (
        {}
        if isinstance(stored_settings, NasError)
        else shared_settings.parse(stored_settings, "ignored/", DriftIgnoreEntry)[0]
    )
    drifts: list[Drift] = []
    for name, answer in results.items():
        drifts += (not_compared_drift(name, answer),) if isinstance(answer, NasError) else answer
    needs = read_need_drifts(session, state, drifts, job) if session.playback is None else []
    for need in needs:  # A need is ignored by its key alone. Earlier releases have stored other values for some.
        if need.key in ignored and need.severity is not Severity.UNKNOWN:
            ignored[need.key] = ignored[need.key]._replace(values=need.values)
    drifts += needs
    since = _first_seen(session, drifts)
    annotated = [
        item._replace(first_seen_at=since.get(item.key), ignore_entry=_ignore_entry(item, ignored)) for item in drifts
    ]
    annotated.sort(key=lambda item: (bool(item.ignore_entry), -item.severity))
    return DriftReport(tuple(annotated), wall_time(), cluster_store_kind(session.profile))


def _subsystem_drift(session: Session, state: ClusterState, subsystem: Subsystem[Any, Any], job: Job) -> list[Drift]:
    subsystem_state = require_current_state(state, subsystem)
    drifts: list[Drift] = []
    try:
        drifts.extend(subsystem.drifts(subsystem_state, session.manager(subsystem), session, job))
    except NasError as error:  # keep what was found before the error
        drifts.append(not_compared_drift(subsystem.name, error))
    return drifts


def _ignore_entry(drift: Drift, known: Mapping[str, DriftIgnoreEntry]) -> DriftIgnoreEntry | None:
    """Return the ignore entry, but only if the values are still the ones that were ignored."""
    entry = known.get(drift.key)
    return entry if entry and entry.values == drift.values else None


def _first_seen(session: Session, drifts: Iterable[Drift]) -> Mapping[str, float]:
    """Return when this workstation first saw each drift. Old entries are kept while anything cannot be compared."""
    if session.playback is not None:
        return {}
    path = data_dir() / "differences" / f"{cluster_recordings_dir(session.profile.name).name}.json"
    known: dict[str, float] = {}
    with suppress(OSError, ValueError):
        known = {
            str(key): float(at)
            for key, at in dict(json.loads(read_limited(path, shared_settings.MAX_FILE_BYTES))).items()
        }
    keys = [item.key for item in drifts]
    now = wall_time()
    first_seen_times = known if any(item.severity is Severity.UNKNOWN for item in drifts) else {}
    first = first_seen_times | {key: known.get(key, now) for key in keys}
    if first != known:
        with suppress(NasError):
            save_text(path, json.dumps(first))
    return first


# ---- Plans


def plan_enforce(report: DriftReport, key: str, cluster: str) -> Plan:
    """Plan to apply the desired value to the node. Raises NotFound or InvalidInput."""
    return _build_remedy(report.get(key), report.get(key).enforce_plan_factory, cluster)


def plan_adopt(report: DriftReport, key: str, cluster: str) -> Plan:
    """Plan to make the node's value the desired one. Raises NotFound or InvalidInput."""
    return _build_remedy(report.get(key), report.get(key).adopt_plan_factory, cluster)


def _build_remedy(drift: Drift, build: Callable[[str], Plan] | None, cluster: str) -> Plan:
    if build is None:
        text = _("The application cannot make this change automatically: {setting}.").format(setting=drift.setting)
        raise InvalidInput(text, field="key", hint=drift.explanation)
    return build(cluster)


def plan_ignore(report: DriftReport, key: str, user: str, reason: str, cluster: str) -> Plan:
    """Plan to ignore a drift. Raises NotFound, or InvalidInput if no reason is given."""
    drift = report.get(key)
    if not reason.strip():
        raise InvalidInput(_("Enter a reason. Other administrators will want to know."), field="reason")
    title = _("Ignore: {setting}").format(setting=drift.name)
    consequence = Consequence(
        Severity.INFO, _("The drift stays listed and is reported again if it changes"), reason.strip()
    )
    return _ignore_plan(
        report,
        drift,
        title,
        value=DriftIgnoreEntry(user, plan_time(), reason.strip(), drift.values),
        consequence=consequence,
        cluster=cluster,
    )


def plan_unignore(report: DriftReport, key: str, cluster: str) -> Plan:
    """Plan to stop ignoring a drift. Raises NotFound."""
    drift = report.get(key)
    if drift.ignore_entry is None:
        raise NotFound(_("This drift is not ignored."), field="key")
    title = _("Stop ignoring: {setting}").format(setting=drift.name)
    return _ignore_plan(
        report,
        drift,
        title,
        value=None,
        consequence=Consequence(Severity.INFO, _("The drift is reported again")),
        cluster=cluster,
    )


def _ignore_plan(
    report: DriftReport,
    drift: Drift,
    title: str,
    value: DriftIgnoreEntry | None,
    consequence: Consequence,
    cluster: str,
) -> Plan:
    key = f"{DRIFT_PREFIX}ignored/{drift.key}"
    step = shared_settings.put_step(title, key, value, before=drift.ignore_entry, store=report.store, cluster=cluster)
    undo = _("The previous value is restored.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=(consequence,),
        undo_text=undo,
        locked_resources=("drift",),
        estimated_seconds=1.0,
        icon="git-compare",
    )
