"""Save and restore Loki and Alloy. Logs on a data disk are kept."""

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.machines.files import parse_settings
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import LOKI
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup import BackupService, RestoreSteps, RestoreTarget, SavedService
from nasclustergui.subsystem.rebuild import RebuildStage
from nasclustergui.subsystem.restore_grafana_packages import read_package_steps
from nasclustergui.subsystem.restore_programs import service_account_steps
from nasclustergui.subsystems.logs.loki_setup.model import SETTINGS_FILE, LogProgram, LokiSpec
from nasclustergui.subsystems.logs.loki_setup.steps import delivery_test_step

_FACTS = rf"""[ -e {SETTINGS_FILE} ] || exit 0
echo "@settings $(tr -d '\n' <{SETTINGS_FILE})"
echo "@mount-point $(stat -c %m "$(sed -n 's/^ *path_prefix: //p' {LogProgram.LOKI.config_file})")" """
_REQUIRE_MOUNT = 'mountpoint -q -- "$1" || { echo "$2" >&2; exit 1; }'


def loki_backup_service() -> BackupService:
    return BackupService(
        key="loki",
        title="Loki",
        stage=RebuildStage.MONITORING,
        units=tuple(f"{program.unit}.service" for program in LogProgram),
        paths=(SETTINGS_FILE, *(f"{program.config_file}*" for program in LogProgram)),
        facts_script=_FACTS,
        read_steps=_read_restore_steps,
    )


def _read_restore_steps(cluster: Cluster, target: RestoreTarget, job: Job) -> RestoreSteps:
    server = next((node for node, saved in target.saved.items() if saved.fact("settings")), None)
    if server is None:
        return RestoreSteps(left_out=(_("Set up Loki again afterwards."),), is_skipped=True)
    spec = parse_settings(LokiSpec, target.saved[server].fact("settings"), node=server, path=SETTINGS_FILE)
    target.require_address(server, spec.address)
    installation: list[Step] = []
    consequences: list[Consequence] = []
    for node, saved in target.saved.items():
        files = {
            program.value: spec.package_file(program)
            for program in LogProgram
            if f"{program.unit}.service" in saved.units
        }
        packages = read_package_steps(cluster.nodes[node], files, job, may_add_repository=spec.add_repository)
        if packages.is_skipped:
            return packages
        installation += packages.installation
        consequences += packages.consequences
    if (path := target.saved[server].fact("mount-point")) not in ("", "/"):
        text = _("Loki needs its disk mounted at {path} on {node}").format(path=path, node=server)
        consequences.append(Consequence(Severity.WARN, text, _("Mount it yourself unless it also holds a brick.")))
        installation.append(Step(_("Check Loki's disk"), server, shell(_REQUIRE_MOUNT, path, text), driver="nodes"))
    user = LogProgram.LOKI.unit
    installation += service_account_steps(target, server, user, group=user, directory=spec.data_directory)
    senders = [node for node, saved in target.saved.items() if _was_running(LogProgram.ALLOY, saved)]
    is_receiving = _was_running(LogProgram.LOKI, target.saved[server])
    return RestoreSteps(
        installation=tuple(installation),
        after_start=tuple(delivery_test_step(node, spec) for node in senders if is_receiving),
        ports=(LOKI,),
        consequences=tuple(consequences),
    )


def _was_running(program: LogProgram, saved: SavedService) -> bool:
    return f"{program.unit}.service" in saved.active_units
