"""Read the `ScrapingFacts` of a node, as part of the script that reads its monitoring components."""

import shlex

from nasclustergui.core.command import Result
from nasclustergui.machines.addresses import TAGGED_INTERFACES_SCRIPT, permanent_addresses
from nasclustergui.machines.programs import catalog
from nasclustergui.machines.programs.read import parse_status, print_programs_function, status_arguments
from nasclustergui.machines.scripts import parse_tagged_lines
from nasclustergui.subsystems.monitoring.model import ScrapingFacts

EXPORTER_PORT = 19100
(EXPORTER_FOLDER,) = catalog.SERVICE_EXPORTER.paths
(PROBES_FOLDER,) = catalog.INSTALLED_PROBES.paths
SETUP_PROGRAMS = (
    catalog.SERVICE_EXPORTER,
    catalog.INSTALLED_PROBES,
    catalog.METRICS_COLLECTORS,
    catalog.ALERTMANAGER_LOG_FILTER,
)
SMARTD_WARNING_SCRIPT = f"{catalog.SMARTD.paths[0]}/smartd_warning.sh"
ACCESS_FILE = "/etc/systemd/system/prometheus.service.d/nascluster-access.conf"
_PRINT_VERSIONS = "\n".join(
    shlex.join(("print_programs", *status_arguments(program, compare_files=False))) for program in SETUP_PROGRAMS
)
SCRAPING_FACTS_SCRIPT = f"""{TAGGED_INTERFACES_SCRIPT}[ ! -x /usr/bin/python3 ] || echo @python
read -r checksum < {EXPORTER_FOLDER}/started && grep -Eq ':{EXPORTER_PORT:04X} [0:]+ 0A' /proc/net/tcp &&
  echo "@exporter $checksum"
[ ! -e /etc/systemd/system/timers.target.wants/nascluster-probes.timer ] || sed 's/^/@probes /' {PROBES_FOLDER}/started
[ ! -e {ACCESS_FILE} ] ||
  sed -n 's/^# Nodes:/@nodes/p; s/^# Others:/@others/p; s/^# Not enforced/@unfiltered/p' {ACCESS_FILE}
[ ! -x /usr/sbin/smartd ] || echo @smartmontools
[ ! -d /run/nascluster-smartd ] || echo @smartd
[ ! -e {SMARTD_WARNING_SCRIPT} ] || echo @smartd-warning-script
{print_programs_function()}{_PRINT_VERSIONS}
echo @end"""


def parse_scraping_facts(result: Result) -> ScrapingFacts | None:
    """Return None if the output is incomplete."""
    tags = parse_tagged_lines(result)
    if not tags:
        return None
    statuses = {program.name: parse_status(tags, program, compare_files=False) for program in SETUP_PROGRAMS}
    return ScrapingFacts(
        addresses=permanent_addresses(tags.get("interface", ())),
        has_python="python" in tags,
        exporter_checksum="".join(tags.get("exporter", ())),
        allowed_node_addresses=tuple(" ".join(tags.get("nodes", ())).split()),
        allowed_sources=tuple(" ".join(tags.get("others", ())).split()),
        supports_ip_filter="unfiltered" not in tags,
        probes_checksum="".join(tags.get("probes", ())),
        has_smartmontools="smartmontools" in tags,
        runs_smartd="smartd" in tags,
        has_smartd_warning_script="smartd-warning-script" in tags,
        programs=tuple((name, status) for name, status in statuses.items() if status is not None),
    )
