"""Grafana's configuration and provisioning files. JSON is valid YAML.

See https://grafana.com/docs/grafana/latest/administration/provisioning/
"""

import json
from hashlib import sha256

from nasclustergui.core.resources import resource_text
from nasclustergui.subsystems.monitoring.dashboards import all_dashboards, dashboard_json
from nasclustergui.subsystems.monitoring.grafana.model import (
    CONFIG_FOLDER,
    FOLDER_TITLE,
    FOLDER_UID,
    LOOPBACK,
    UNIT,
    GrafanaSpec,
)

PROMETHEUS_UID = "nascluster-prometheus"
LOKI_UID = "nascluster-loki"


def grafana_files(spec: GrafanaSpec) -> dict[str, str]:
    """Return all files by path. The last one has the checksums of the others."""
    files = _config_files(spec)
    for dashboard in all_dashboards():
        files[f"{CONFIG_FOLDER}/dashboards/{dashboard.name}.json"] = _to_json(dashboard_json(dashboard))
    checksums = "".join(f"{sha256(text.encode()).hexdigest()}  {path}\n" for path, text in files.items())
    return files | {f"{CONFIG_FOLDER}/checksums": checksums}


def config_version(spec: GrafanaSpec) -> str:
    """Return a digest of the files that omits the titles, because administrators may use different languages."""
    panels = [
        (dashboard.name, panel._replace(title="")) for dashboard in all_dashboards() for panel in dashboard.panels
    ]
    return sha256(json.dumps([_config_files(spec), panels]).encode()).hexdigest()


def _config_files(spec: GrafanaSpec) -> dict[str, str]:
    sources = [
        {
            "name": kind.capitalize(),
            "type": kind,
            "uid": f"nascluster-{kind}",
            "access": "proxy",
            "url": url.replace("$", "$$"),  # Grafana expands variables
            "isDefault": kind == "prometheus",
        }
        for kind, url in (("prometheus", spec.prometheus_url), ("loki", spec.loki_url))
        if url
    ]
    provider = {
        "name": "nascluster",
        "type": "file",
        "folder": FOLDER_TITLE,
        "folderUid": FOLDER_UID,
        "options": {"path": f"{CONFIG_FOLDER}/dashboards"},
    }
    address = "0.0.0.0" if spec.balancer_addresses else LOOPBACK  # For Go, the first includes IPv6
    provisioning = f"{CONFIG_FOLDER}/provisioning"
    return {
        f"{CONFIG_FOLDER}/grafana.ini": resource_text("grafana", "grafana.ini").replace("@ADDRESS@", address),
        f"{provisioning}/datasources/nascluster.yaml": _to_json({"apiVersion": 1, "datasources": sources}),
        f"{provisioning}/dashboards/nascluster.yaml": _to_json({"apiVersion": 1, "providers": [provider]}),
        f"/etc/systemd/system/{UNIT}.service": resource_text("grafana", f"{UNIT}.service"),
    }


def _to_json(data: object) -> str:
    return json.dumps(data, indent=1) + "\n"
