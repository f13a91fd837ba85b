"""Save and restore Grafana with its database, which holds the users and their own dashboards."""

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.machines.files import parse_settings
from nasclustergui.machines.postconditions import unit_listens
from nasclustergui.machines.service_catalog import GRAFANA_PORT
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup import BackupService, RestoreSteps, RestoreTarget
from nasclustergui.subsystem.rebuild import RebuildStage
from nasclustergui.subsystem.restore_grafana_packages import read_package_steps
from nasclustergui.subsystem.restore_programs import service_account_steps
from nasclustergui.subsystems.monitoring.grafana.model import CONFIG_FOLDER, PACKAGE, SETTINGS_FILE, UNIT, GrafanaSpec
from nasclustergui.subsystems.monitoring.grafana.plans import grafana_is_ready

_DATA_DIRECTORY = f"/var/lib/{UNIT}"
_FACTS = rf"""echo "@settings $(tr -d '\n' <{SETTINGS_FILE})"
[ ! -e /etc/apt/sources.list.d/nascluster-grafana.list ] || echo @own-repository"""


def grafana_backup_service() -> BackupService:
    return BackupService(
        key="grafana",
        title="Grafana",
        stage=RebuildStage.MONITORING,
        units=(f"{UNIT}.service",),
        paths=(
            CONFIG_FOLDER,
            *(f"{_DATA_DIRECTORY}/{name}" for name in ("grafana.db*", "secret-key", "initial-password")),
        ),
        facts_script=_FACTS,
        read_steps=_read_restore_steps,
    )


def _read_restore_steps(cluster: Cluster, target: RestoreTarget, job: Job) -> RestoreSteps:
    installation: list[Step] = []
    waits = []
    consequences = [Consequence(Severity.INFO, _("Plugins that you have added to Grafana are not restored"))]
    for node, saved in target.saved.items():
        if not saved.fact("settings"):
            return RestoreSteps(left_out=(_("Set it up again."),), is_skipped=True)
        spec = parse_settings(GrafanaSpec, saved.fact("settings"), node=node, path=SETTINGS_FILE)
        packages = read_package_steps(
            cluster.nodes[node], {PACKAGE: spec.package_file}, job, may_add_repository="own-repository" in saved.facts
        )
        if packages.is_skipped:
            return packages
        installation += packages.installation
        installation += service_account_steps(target, node, UNIT, group=UNIT, directory=_DATA_DIRECTORY)
        consequences += packages.consequences
        if saved.active_units:
            step = Step(_("Wait for Grafana"), node, Command(("true",), needs_root=False), driver="nodes")
            waits.append(step.with_postconditions(grafana_is_ready(), unit_listens(UNIT, GRAFANA_PORT)))
    return RestoreSteps(installation=tuple(installation), after_start=tuple(waits), consequences=tuple(consequences))
