"""The cluster profile with which the application reaches the lab from the hub."""

import json
from pathlib import Path

from tests.lab.paths import node_address, node_name
from tests.lab.services import etcd
from tests.lab.spec import ETCD_USER, Spec


def text(spec: Spec) -> str:
    """Return the profile as TOML."""
    paths = spec.paths
    lines = [
        f"name = {_quoted(spec.name)}",
        'environment = "lab"',
        "read_only = false",
        *(() if (spec.nodes and spec.gluster) or spec.guest_gluster else ("gluster = false",)),
        f"balancers = [{', '.join(_quoted(node_name(n)) for n in spec.balancer_numbers)}]",
        "",
        "[ssh]",
        'user = "root"',
        f"identity_files = [{_quoted(paths.ssh_key)}]",
        f"known_hosts = {_quoted(paths.known_hosts)}",
        'config = ""',
    ]
    for n in spec.profile_numbers:
        lines += ["", "[[nodes]]", f"name = {_quoted(node_name(n))}", f"host = {_quoted(node_address(n))}"]
    if spec.ceph:
        lines += ["", "[ceph]", f"nodes = [{', '.join(_quoted(node_name(n)) for n in spec.ceph_numbers)}]"]
    if spec.guests > 1 and not spec.guest_holders:
        lines += ["", "[drbd]", f"nodes = [{', '.join(_quoted(node_name(n)) for n in spec.guest_numbers)}]"]
    if spec.k3s:
        servers = [node_name(n) for n in range(1, spec.k3s_servers + 1)]
        lines += ["", "[k3s]", f"nodes = {json.dumps(servers)}"]
    if spec.consul:
        agents = [node_name(n) for n in spec.consul_numbers if n in spec.joined_numbers]
        lines += ["", "[consul]", f"nodes = {json.dumps(agents)}"]
    if spec.shares:
        lines += ["", "[share]", f"nodes = {json.dumps([node_name(n) for n in spec.joined_numbers])}"]
    if spec.etcd:
        lines += ["", *_etcd(spec)]
    return "\n".join(lines) + "\n"


def _etcd(spec: Spec) -> list[str]:
    pki = spec.paths.pki
    return [
        "[etcd]",
        f"endpoints = [{', '.join(_quoted(url) for url in etcd.endpoints(spec))}]",
        f"ca = {_quoted(pki / 'ca.crt')}",
        f"cert = {_quoted(pki / 'client.crt')}",
        f"key = {_quoted(pki / 'client.key')}",
        f"user = {_quoted(ETCD_USER if spec.etcd_auth else '')}",
    ]


def _quoted(value: str | Path) -> str:
    return json.dumps(str(value), ensure_ascii=False)  # a TOML basic string
