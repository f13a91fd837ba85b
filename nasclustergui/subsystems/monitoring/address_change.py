"""Replace a node's address or name in the targets, access lists and labels of the monitoring."""

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.machines.references import ServiceFiles
from nasclustergui.machines.units import UnitVerb
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.addresses import AddressChange, ChangeSteps, NameChange
from nasclustergui.subsystems.monitoring.read import CENTRAL_STANDBY_MARKER
from nasclustergui.subsystems.monitoring.scraping.read import ACCESS_FILE, PROBES_FOLDER

_FOLDER = "/etc/prometheus/nascluster-prometheus"
_PROBES = ServiceFiles((f"{PROBES_FOLDER}/*.json",))
_WITH_ADDRESSES = (
    ServiceFiles(
        (
            f"{_FOLDER}/*.yml",
            f"{_FOLDER}/*.json",
            "/etc/prometheus/prometheus.yml",
            "/etc/default/prometheus",
            ACCESS_FILE,
        ),
        ("prometheus",),
    ),
    ServiceFiles(("/etc/nascluster-alertmanager-filter.nft",), ("nascluster-alertmanager-filter",), UnitVerb.RELOAD),
    ServiceFiles(("/etc/default/prometheus-alertmanager",), ("prometheus-alertmanager",)),
    ServiceFiles(("/etc/default/prometheus-node-exporter",), ("prometheus-node-exporter",)),
    ServiceFiles(("/etc/nascluster-grafana/*",), ("nascluster-grafana",)),
    _PROBES,
)


def read_address_steps(cluster: Cluster, change: AddressChange, job: Job) -> ChangeSteps:
    return ChangeSteps(services=_WITH_ADDRESSES)


def read_rename_steps(cluster: Cluster, change: NameChange, job: Job) -> ChangeSteps:
    has_peer = Command(("grep", "-qsF", CENTRAL_STANDBY_MARKER, f"{_FOLDER}/config.yml"))
    if cluster.nodes[change.old].run(has_peer, job).status == 0:
        text = _("{node} is one of the two central Prometheus servers.").format(node=change.old)
        raise InvalidInput(text, hint=_("Set up the monitoring without a standby first."))
    prometheus = ServiceFiles((f"{_FOLDER}/config.yml", f"{_FOLDER}/targets.json"), ("prometheus",))
    substitution = change.substitution('(?:node"?|replacement): "', '"')
    return ChangeSteps(services=[prometheus], name_substitution=substitution, other_files=_PROBES.files)
