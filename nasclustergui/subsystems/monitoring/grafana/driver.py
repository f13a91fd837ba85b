"""Run the steps that log in to Grafana.

See https://grafana.com/docs/grafana/v11.6/developers/http_api/
"""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Any

from nasclustergui.core.command import Command, Result, Secret, check_result
from nasclustergui.core.errors import InvalidInput, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import ServerProfile
from nasclustergui.machines.service_catalog import GRAFANA_PORT
from nasclustergui.remote.http_server import ExternalServerClient
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.monitoring.dashboards import all_dashboards, dashboard_json
from nasclustergui.subsystems.monitoring.grafana.commands import parse_push_command
from nasclustergui.subsystems.monitoring.grafana.model import FOLDER_TITLE, FOLDER_UID, LOOPBACK

MIN_PASSWORD_LENGTH = 8
REQUEST_TIMEOUT = 30.0


class GrafanaDriver:
    """A step on a node concerns the Grafana that is set up there; one without a node pushes to an existing one."""

    def __init__(self, cluster: Cluster, node: str, command: Command) -> None:
        self._cluster = cluster
        self._node = node
        self._command = command
        self._server = _admin_login(node) if node else parse_push_command(command)

    def run(self, job: Job) -> Result:
        if self._node:
            return self._set_password(job)
        with self.translate_parse_errors():
            folders = self.request("/api/search?type=dash-folder&limit=5000", job)
            if FOLDER_UID not in [folder["uid"] for folder in folders]:
                self.request("/api/folders", job, {"uid": FOLDER_UID, "title": FOLDER_TITLE})
            for dashboard in all_dashboards():
                body = {"dashboard": dashboard_json(dashboard), "folderUid": FOLDER_UID, "overwrite": True}
                self.request("/api/dashboards/db", job, body)
        return Result(0, stdout="")

    def _set_password(self, job: Job) -> Result:
        server = self.connect()
        password = server.read_secret()
        if len(password) < MIN_PASSWORD_LENGTH or not password.isprintable():
            server.forget_secret()
            text = _("Grafana's password must be a single line of at least {n} characters.")
            raise InvalidInput(text.format(n=MIN_PASSWORD_LENGTH))
        result = self._cluster.nodes[self._node].run(replace(self._command, stdin_secret=Secret(password)), job)
        return check_result(self._node, self._command, result)

    def request(self, path: str, job: Job, data: object = None) -> Any:
        """Use a new client each time, so that a token that may read but not write counts as rejected."""
        body = json.dumps(data).encode() if data else b""
        return json.loads(self.connect().request(path, job, timeout_seconds=REQUEST_TIMEOUT, body=body))

    def connect(self) -> ExternalServerClient:
        return ExternalServerClient(self._cluster.profile, "grafana", self._cluster.nodes, self._server)

    @contextmanager
    def translate_parse_errors(self) -> Iterator[None]:
        try:
            yield
        except (ValueError, LookupError, TypeError) as error:
            text = _("{url} does not respond like Grafana's API.").format(url=self._server.url)
            raise UnexpectedOutput(text, details=repr(error)) from error


def _admin_login(node: str) -> ServerProfile:
    return ServerProfile(f"http://{LOOPBACK}:{GRAFANA_PORT}", node=node, user="admin")
