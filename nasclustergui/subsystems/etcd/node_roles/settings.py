"""Parses a member's etcd settings and derives a new member's settings from them.

etcd accepts each option as a flag (`--client-cert-auth`) or as a variable (`ETCD_CLIENT_CERT_AUTH`); flags take
precedence (etcd op-guide, "Configuration flags"). Debian's unit reads the variables from /etc/default/etcd.
"""

import ipaddress
import re
import shlex
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from urllib.parse import urlsplit

ENVIRONMENT_FILE = "/etc/default/etcd"
DEFAULT_DATA_DIR = "/var/lib/etcd/default"  # the default of Debian's unit
DEFAULT_QUOTA_BYTES = 2 << 30  # etcd's default for --quota-backend-bytes
EtcdSettings = Mapping[str, str]

_URL_SETTINGS = ("LISTEN_PEER_URLS", "LISTEN_CLIENT_URLS", "ADVERTISE_CLIENT_URLS", "INITIAL_ADVERTISE_PEER_URLS")
_METRICS_SETTING = "LISTEN_METRICS_URLS"
_NOT_COPIED = re.compile(r"ETCD_(NAME|FORCE_NEW_CLUSTER|DISCOVERY\w*|INITIAL_CLUSTER|INITIAL_CLUSTER_STATE)")
_VARIABLE_PATTERN = re.compile(r"(?:export\s+)?([A-Za-z_]\w*)=(.*)")
_NEEDS_NO_QUOTES = re.compile(r"[\w@%+=:,./\[\]-]*")
_LOCAL_HOSTS = ("127.0.0.1", "localhost", "0.0.0.0", "::", "::1")


@dataclass(frozen=True)
class KeyPairPaths:
    """The paths of a certificate and its key on a node. `purpose` is "server", "peer" or "both"."""

    purpose: str
    certificate: str
    key: str


def effective_settings(argv: Sequence[str], environment: Iterable[str]) -> dict[str, str]:
    """Return the effective settings of a process from its command line and its environment ("NAME=value")."""
    settings = dict(line.split("=", 1) for line in environment if line.startswith("ETCD_") and "=" in line)
    rest = list(argv[1:])
    while rest:
        word = rest.pop(0)
        if not word.startswith("-"):
            continue
        flag, equals, value = word.lstrip("-").partition("=")
        if not equals:
            value = rest.pop(0) if rest and not rest[0].startswith("-") else "true"
        settings["ETCD_" + flag.upper().replace("-", "_")] = value
    return settings


def parse_environment_file(text: str) -> dict[str, str]:
    """Parse the ETCD_ variables of a systemd EnvironmentFile, ignoring all other lines."""
    settings = {}
    for line in text.splitlines():
        if (match := _VARIABLE_PATTERN.fullmatch(line.strip())) is None or not match[1].startswith("ETCD_"):
            continue
        try:
            words = shlex.split(match[2])
        except ValueError:  # unterminated quote
            words = [match[2]]
        settings[match[1]] = " ".join(words)
    return settings


def format_environment_file(settings: EtcdSettings) -> tuple[str, ...]:
    """Format the settings as lines of an EnvironmentFile."""
    return tuple(f"{name}={_quoted(value)}" for name, value in settings.items())


def _quoted(value: str) -> str:
    if _NEEDS_NO_QUOTES.fullmatch(value):
        return value
    return '"' + value.replace("\\", "\\\\").replace('"', '\\"') + '"'


def backend_quota_bytes(settings: EtcdSettings) -> int:
    """Return the database quota in bytes."""
    text = settings.get("ETCD_QUOTA_BACKEND_BYTES", "")
    return int(text) if text.isdigit() and int(text) else DEFAULT_QUOTA_BYTES


def hosts_of(urls: str) -> tuple[str, ...]:
    """Return the hosts in a comma-separated URL list, except for loopback and wildcard addresses."""
    hosts = (urlsplit(url.strip()).hostname or "" for url in urls.split(","))
    return tuple(host for host in dict.fromkeys(hosts) if host and host not in _LOCAL_HOSTS)


def port_of(settings: EtcdSettings, name: str, default: int) -> int:
    """Return the port of the first URL in a setting such as "LISTEN_PEER_URLS"."""
    first = settings.get(f"ETCD_{name}", "").split(",")[0].strip()
    try:
        return urlsplit(first).port or default
    except ValueError:
        return default


def derive_settings(template: EtcdSettings, name: str, host: str, initial_cluster: Sequence[str]) -> dict[str, str]:
    """Derive the settings of a new member `name` that listens on `host` from those of an existing member."""
    advertised = (
        template.get(f"ETCD_{setting}", "") for setting in ("ADVERTISE_CLIENT_URLS", "INITIAL_ADVERTISE_PEER_URLS")
    )
    template_name = template.get("ETCD_NAME", "")
    template_hosts = [advertised_host for text in advertised for advertised_host in hosts_of(text)]
    settings = {"ETCD_NAME": name}
    for key, value in template.items():
        if _NOT_COPIED.fullmatch(key) or not key.startswith("ETCD_"):
            continue
        if key.removeprefix("ETCD_") in (*_URL_SETTINGS, _METRICS_SETTING):
            urls = [url.strip() for url in value.split(",")]
            settings[key] = ",".join(with_host(url, host) if hosts_of(url) else url for url in urls)
        else:
            settings[key] = (
                _replace_names(value, {template_name: name, **dict.fromkeys(template_hosts, host)})
                if "/" in value
                else value
            )
    for setting in _URL_SETTINGS:
        kind, port = ("PEER_", 2380) if "PEER" in setting else ("", 2379)
        scheme = "https" if template.get(f"ETCD_{kind}CERT_FILE") else "http"
        settings.setdefault(f"ETCD_{setting}", with_host(f"{scheme}://here:{port}", host))
    settings.setdefault("ETCD_DATA_DIR", DEFAULT_DATA_DIR)
    settings["ETCD_INITIAL_CLUSTER"] = ",".join(initial_cluster)
    settings["ETCD_INITIAL_CLUSTER_STATE"] = "existing"
    return settings


def with_host(url: str, host: str) -> str:
    parts = urlsplit(url)
    netloc = f"[{host}]" if ":" in host else host
    return parts._replace(netloc=netloc + (f":{parts.port}" if parts.port else "")).geturl()


def _replace_names(path: str, names: Mapping[str, str]) -> str:
    """Replace the template member's name or address in a path with the new member's."""
    for old in filter(None, names):
        path = re.sub(rf"(?<![A-Za-z0-9]){re.escape(old)}(?![A-Za-z0-9])", names[old].replace("\\", r"\\"), path)
    return path


def choose_listen_host(
    template_host: str, template_name: str, name: str, addresses: Sequence[str], profile_host: str
) -> str:
    """Choose the new member's listen address in the members' network. Return "" if there is none.

    If the members use DNS names, the new member's name follows the same pattern.

    Args:
        template_host: The host that an existing member advertises.
        addresses: The node's own addresses, such as "10.0.0.4/24".
        profile_host: The node's host in the profile.
    """
    try:
        template_address = ipaddress.ip_address(template_host)
    except ValueError:
        label, _dot, domain = template_host.partition(".")
        if label != template_name:
            return profile_host
        return f"{name}.{domain}" if domain else name
    interfaces = [ipaddress.ip_interface(text) for text in addresses]
    same_network = [str(interface.ip) for interface in interfaces if template_address in interface.network]
    own_addresses = [str(interface.ip) for interface in interfaces]
    if profile_host in same_network:
        return profile_host
    if same_network:
        return same_network[0]
    return profile_host if profile_host in own_addresses else ""


def key_pairs(settings: EtcdSettings) -> tuple[KeyPairPaths, ...]:
    """Return the certificate and key pairs in the settings; none without TLS."""
    by_use = {}
    for use, prefix in (("server", "ETCD_"), ("peer", "ETCD_PEER_")):
        certificate = settings.get(f"{prefix}CERT_FILE", "")
        key = settings.get(f"{prefix}KEY_FILE", "")
        if certificate and key:
            by_use[use] = KeyPairPaths(use, certificate, key)
    server = by_use.get("server")
    peer = by_use.get("peer")
    if server and peer and (server.certificate, server.key) == (peer.certificate, peer.key):
        return (KeyPairPaths("both", server.certificate, server.key),)
    return tuple(by_use.values())


def ca_files(settings: EtcdSettings) -> tuple[str, ...]:
    """Return the distinct trusted CA files."""
    names = ("ETCD_TRUSTED_CA_FILE", "ETCD_PEER_TRUSTED_CA_FILE")
    return tuple(dict.fromkeys(settings[name] for name in names if settings.get(name)))


def ca_file_for(settings: EtcdSettings, use: str) -> str:
    """Return the CA file against which a certificate with this use is verified."""
    order = ("ETCD_PEER_TRUSTED_CA_FILE", "ETCD_TRUSTED_CA_FILE")
    preference = order if use == "peer" else order[::-1]
    return next((settings[name] for name in preference if settings.get(name)), "")


def jwt_and_crl_files(settings: EtcdSettings) -> tuple[str, ...]:
    """Return the files other than certificates that etcd needs: JWT keys and revocation lists."""
    keys = re.findall(r"(?:pub|priv)-key=([^,]+)", settings.get("ETCD_AUTH_TOKEN", ""))
    lists = [settings[name] for name in ("ETCD_CLIENT_CRL_FILE", "ETCD_PEER_CRL_FILE") if settings.get(name)]
    return tuple(dict.fromkeys((*keys, *lists)))
