"""The configuration files and systemd units of Loki and Alloy."""

import json
from typing import NamedTuple

from nasclustergui.core.resources import resource_text
from nasclustergui.subsystems.logs.collect.model import digest
from nasclustergui.subsystems.logs.loki_setup.model import LokiNodeFacts, LokiSpec


class ServiceFiles(NamedTuple):
    config: str
    unit: str

    @property
    def digest(self) -> str:
        return digest(self.config + self.unit)


def loki_files(spec: LokiSpec) -> ServiceFiles:
    directory = spec.data_directory
    return ServiceFiles(
        config=_render("loki.yml", address=spec.address, directory=directory, hours=str(spec.retention_days * 24)),
        unit=_render("nascluster-loki.service", directory=directory, allowed=" ".join(spec.allowed_addresses)),
    )


def alloy_files(facts: LokiNodeFacts, spec: LokiSpec) -> ServiceFiles:
    config = _render("config.alloy", host=_url_host(spec), node=json.dumps(facts.node, ensure_ascii=False))
    if facts.has_docker:
        config += _render("docker.alloy")
    return ServiceFiles(config, _render("nascluster-alloy.service"))


def _url_host(spec: LokiSpec) -> str:
    return f"[{spec.address}]" if ":" in spec.address else spec.address


def _render(name: str, **values: str) -> str:
    text: str = resource_text("logs", name)
    for key, value in values.items():
        text = text.replace(f"@{key.upper()}@", value)
    return text
