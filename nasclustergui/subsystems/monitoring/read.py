"""Read the monitoring components of a node with a single script."""

import re
from typing import NamedTuple
from urllib.parse import unquote

from nasclustergui.core.command import Command, Query, Result, check_result
from nasclustergui.core.resources import Script
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    ALERTMANAGER_CONFIG_FILE,
    FAILED_TEST_FILE,
    NODE_EXPORTER,
    PORTS,
    PROMETHEUS_SERVER,
    RULES_FILE,
    WEBHOOKS_DIR,
    MonitoringComponent,
    MonitoringNode,
)
from nasclustergui.subsystems.monitoring.scraping.read import SCRAPING_FACTS_SCRIPT, parse_scraping_facts

MANAGED_CONFIG_MARKER = "# nascluster"  # Marks configuration that the application wrote
CENTRAL_STANDBY_MARKER = (
    "# central and standby node:"  # Precedes their URL-encoded names in the configuration of Prometheus
)
PACKAGES = {
    NODE_EXPORTER: "prometheus-node-exporter",
    PROMETHEUS_SERVER: "prometheus",
    ALERTMANAGER: "prometheus-alertmanager",
}
DEBIAN_DATA_DIR = "/var/lib/prometheus/metrics2"  # Data directory of Debian's package
MANAGED_DATA_DIR = "/var/lib/prometheus/nascluster-prometheus"

_HEX_PORTS = "|".join(f"{port:04X}" for port in PORTS.values())
_PACKAGE_NAMES = " ".join(PACKAGES.values())
# A component counts as running if its port is open, even if it was not installed from a Debian package.
_SCRIPT = f"""\
said=$(dpkg-query -W -f='@ ${{Package}} ${{db:Status-Status}} ${{Version}}\\n${{Conffiles}}\\n' {_PACKAGE_NAMES})
echo "$said"
echo "$said" | awk '/^ .*(default|yml)/ {{print $2 "  " $1}}' | md5sum -c --quiet
grep -Hs '^{MANAGED_CONFIG_MARKER}' /etc/default/prometheus*
grep -s '^{CENTRAL_STANDBY_MARKER}' /etc/prometheus/nascluster-prometheus/config.yml
grep -Eho ':({_HEX_PORTS}) [0:]+ 0A' /proc/net/tcp /proc/net/tcp6
du -sk {DEBIAN_DATA_DIR} {MANAGED_DATA_DIR}
{SCRAPING_FACTS_SCRIPT}"""
_ALERTING_FILES = Script(
    """{
[ -s "$4" ] && [ "$(cat "$4")" = "$(stat -c '%i %Y' "$3")" ] && test_result=failed
echo "$(stat -c %Y "$1" || echo 0) $test_result"
ls "$2" | xargs
cat "$1"
} 2>/dev/null; true""",
    name="monitoring/alerting_files",
)
READ_COMPONENTS = Command(
    ("sh", "-c", Script(f"{{ {_SCRIPT}; }} 2>/dev/null", name="monitoring/components")), timeout=10.0, needs_root=False
)


def components_query() -> Query[tuple[tuple[MonitoringComponent, ...], int]]:
    """Build the query for the node's three components and the bytes that its Prometheus stores."""
    return Query(READ_COMPONENTS, _parse_components)


def node_query(node: str) -> Query[tuple[MonitoringNode, int]]:
    """Like `components_query`, but return the components together with the node's `ScrapingFacts`."""
    query = components_query()

    def parse(result: Result) -> tuple[MonitoringNode, int]:
        components, used_bytes = query.parse(result)
        return MonitoringNode(node, components, scraping_facts=parse_scraping_facts(result)), used_bytes

    return Query(query.command, parse)


class AlertingFiles(NamedTuple):
    """The alert rules file and the names of the files with webhook URLs, on the node with the central Prometheus."""

    rules_modified_at: int
    rules_text: str
    webhook_files: tuple[str, ...]
    has_failed_test: bool = False


def alerting_files_query() -> Query[AlertingFiles]:
    """Build the query for `AlertingFiles`. It does not need root and reveals no secrets."""
    argv = ("sh", "-c", _ALERTING_FILES, "sh", RULES_FILE, WEBHOOKS_DIR, ALERTMANAGER_CONFIG_FILE, FAILED_TEST_FILE)
    command = Command(argv, timeout=10.0, needs_root=False, include_in_recording=False)

    def parse(result: Result) -> AlertingFiles:
        first_line, _newline, rest = check_result("", command, result).stdout.partition("\n")
        modified_at, _blank, test_result = first_line.partition(" ")
        names, _newline, text = rest.partition("\n")
        return AlertingFiles(
            int(modified_at) if modified_at.isdigit() else 0,
            text,
            tuple(names.split()),
            has_failed_test=test_result == "failed",
        )

    return Query(command, parse)


def _parse_components(result: Result) -> tuple[tuple[MonitoringComponent, ...], int]:
    output = check_result("", READ_COMPONENTS, result).stdout
    versions = dict(re.findall(r"^@ (\S+) installed (\S+)$", output, re.MULTILINE))
    ports = {int(port, 16) for port in re.findall(r"^:([0-9A-F]{4}) ", output, re.MULTILINE)}
    marks = dict(re.findall(rf"^/etc/default/([^\s:]+):{MANAGED_CONFIG_MARKER} ?(.*)$", output, re.MULTILINE))
    changed = set(re.findall(r"^/etc/(?:default|prometheus)/([^\s:]+): ", output, re.MULTILINE))
    used = re.findall(r"^(\d+)\t/var/lib/prometheus/", output, re.MULTILINE)
    pair = re.search(rf"^{CENTRAL_STANDBY_MARKER} (\S+) (\S+)$", output, re.MULTILINE)

    def component(name: str, package: str) -> MonitoringComponent:
        version = re.split("[+-]", versions.get(package, ""))[0]
        is_managed = package in marks
        is_modified = f"{name}.yml" in changed or (package in changed and not is_managed)
        return MonitoringComponent(
            name=name,
            version=version,
            running=PORTS[name] in ports,
            is_managed_by_app=is_managed,
            setup_marker=marks.get(package, ""),
            config_modified=is_modified,
            central_and_standby=tuple(map(unquote, pair.groups())) if pair and name == PROMETHEUS_SERVER else (),
        )

    return tuple(component(*entry) for entry in PACKAGES.items()), sum(map(int, used)) << 10
