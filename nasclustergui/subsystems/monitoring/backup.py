"""What a cluster backup saves of Prometheus and Grafana. The metrics are not saved."""

from collections.abc import Iterator

from nasclustergui.machines.programs.catalog import SMARTD
from nasclustergui.machines.service_catalog import ALERTMANAGER_PAIR, PROMETHEUS
from nasclustergui.subsystem.backup import BackupService
from nasclustergui.subsystem.rebuild import RebuildStage
from nasclustergui.subsystems.monitoring.grafana.backup import grafana_backup_service
from nasclustergui.subsystems.monitoring.read import PACKAGES

_HELPERS = ("exporter", "probes", "bricks", "split-brain", "updates", "virtual-ips", "teams", "alertmanager-filter")
_CREATE_DATA_DIRECTORIES = """for name in nascluster-prometheus nascluster-prometheus-alertmanager; do
  [ ! -d /etc/prometheus/$name ] || install -d -o prometheus -g prometheus /var/lib/prometheus/$name
done"""


def backup_services() -> Iterator[BackupService]:
    yield BackupService(
        key="prometheus",
        title="Prometheus",
        stage=RebuildStage.MONITORING,
        units=(
            *(f"{name}.service" for name in PACKAGES.values()),
            *(f"nascluster-{name}*" for name in _HELPERS),
            "nascluster-ups.*",
        ),
        paths=(
            "/etc/prometheus",
            "/etc/default/prometheus*",
            "/etc/nascluster-alertmanager-filter.nft",
            *(f"/usr/local/lib/nascluster-{name}*" for name in ("prometheus", *_HELPERS)),
            "/var/lib/prometheus/nascluster-prometheus-alertmanager/silences",
        ),
        packages=(*PACKAGES.values(), "python3", "nftables"),
        ports=(PROMETHEUS, ALERTMANAGER_PAIR),
        finish_script=_CREATE_DATA_DIRECTORIES,
    )
    yield BackupService(
        key="smartd",
        title="smartd",
        stage=RebuildStage.MONITORING,
        units=SMARTD.units,
        paths=SMARTD.paths,
        packages=SMARTD.packages,
    )
    yield grafana_backup_service()
