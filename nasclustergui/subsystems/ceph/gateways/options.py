"""Read the gateways' options from Ceph's configuration database. A node's ceph.conf can override them."""

import shlex
from collections.abc import Iterable

from nasclustergui.core.job import Job
from nasclustergui.subsystems.ceph.client import CephClient
from nasclustergui.subsystems.ceph.parse import translate_parse_errors


def read_gateway_option(client: CephClient, names: Iterable[str], option: str, job: Job) -> dict[str, str]:
    """Return the value for each gateway, which is named without "rgw.". Raises NasError."""
    queries = {name: shlex.join(("config", "get", f"client.rgw.{name}")) for name in names}
    answers = client.query(list(queries.values()), job)
    with translate_parse_errors():
        return {name: str(answers[query].get(option, {}).get("value", "")) for name, query in queries.items()}
