"""Replaces names and addresses with consistent pseudonyms."""

import json
import re
from collections.abc import Iterable, Mapping
from ipaddress import IPv6Address
from types import MappingProxyType
from urllib.parse import urlsplit

from nasclustergui.core.profile import Profile, ServerKind
from nasclustergui.recording.text_transform import TextTransform, identity

DOMAIN = "example.net"

_IPV4_PATTERN = re.compile(r"(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})")
# Numbers with dots between them, also inside a name such as "data.10.0.0.1.bricks-d1" or "vip_10.0.0.1"
_DOTTED_NUMBERS = re.compile(r"(?<![^\W_])\d++(?:\.\d++(?![^\W_])){3,}+")
_IPV6_PATTERN = re.compile(
    r"(?<![^\W_])(?<!:)(?:[0-9a-f]{0,4}:){2,7}[0-9a-f]{0,4}(?<![0-9a-f]:)(?![^\W_]|:(?!/|-|\d{5}))", re.IGNORECASE
)
_MAC_PATTERN = re.compile(r"(?<![\w:])(?:[0-9a-f]{2}:){5}[0-9a-f]{2}(?![\w:])", re.IGNORECASE)
# Certificates contain encoded names and addresses. Their parsed fields are recorded separately.
_CERTIFICATE_PATTERN = re.compile(
    r"-----BEGIN ([A-Z ]{0,20}CERTIFICATE[A-Z ]{0,20})-----(?:[^-]++|-(?!----))*-----END \1-----"
)
_MAIL_PATTERN = re.compile(r"(?<![\w.+-])[\w.+-]++@(?=[\w-]++\.[a-z])", re.IGNORECASE)
# Words that identify no one and that the application needs to recognize.
_RESERVED_WORDS_TEXT = """
active address admin all api archive arbiter auth backup bitrot brick bricks client cluster config container containers
data default disk docker drain error etcd export false features file files free global gluster glusterfs haproxy heal
home host id image ingress key keys kind lab lease localhost log logs manager managers master member members name nas
network networks nfs node nodes none null online overlay path peer peers performance prod production replica replicas
replicated role root rpool running secondary server servers service services share size smb snapshot stack state status
storage swarm system tank task tasks test text title true type used user users value version vm volume volumes web
worker
ceph drbd images k3s mds mgr mon osd osds pool pools rbd rgw
"""
_RESERVED_WORDS = frozenset(_RESERVED_WORDS_TEXT.split())


def word_replacer(table: Mapping[str, str]) -> TextTransform:
    r"""Return a function that replaces whole words ("nas1" does not match in "nas12"), ignoring case.

    It also matches the JSON-escaped form of a word, such as "\\u00fc" for "ü".
    """
    if not table:
        return identity
    replacements = {form.lower(): new for old, new in table.items() for form in (old, json.dumps(old)[1:-1])}
    longest_first = "|".join(re.escape(old) for old in sorted(replacements, key=len, reverse=True))
    pattern = re.compile(rf"(?<![^\W_])(?:{longest_first})(?![^\W_])", re.IGNORECASE)
    return lambda text: pattern.sub(lambda match: replacements[match[0].lower()], text)


def _is_host_name(host: str) -> bool:
    return bool(re.search(r"[a-z]", host, re.IGNORECASE)) and ":" not in host


def _server_pseudonyms(profile: Profile) -> dict[str, str]:
    """Return pseudonyms for the host names of the profile's Prometheus and Loki, unless these are nodes."""
    pseudonyms = {}
    for number, kind in enumerate(ServerKind, 1):
        server = profile.server(kind)
        host = urlsplit(server.url).hostname or ""
        if not _is_host_name(host) or host in ("localhost", *profile.node_names_by_host):
            continue
        if "." in host:
            pseudonyms[host] = f"server{number}.{DOMAIN}"
        else:  # Without the port, it may be a word that the application needs, such as "prometheus".
            pseudonyms[f"{host}:{server.port}"] = f"server{number}:{server.port}"
    return pseudonyms


class Anonymizer:
    """A callable that replaces everything in a text that could identify the cluster's owner.

    Nodes keep their order and addresses their networks, so that the recording still makes sense.

    Attributes:
        replacements: The replacements so far, from old to new.
        replaced_words: The names that are replaced wherever they occur.
        unreplaceable_words: Those of `extra_words` that are kept because the application needs to recognize them.
    """

    def __init__(
        self,
        profile: Profile,
        extra_words: Iterable[str] = (),
        people: Mapping[str, str] = MappingProxyType({}),
        peer_hosts: Iterable[str] = (),
    ) -> None:
        """`extra_words` are further words to hide, such as customer names.

        `people` maps user names to their pseudonyms. `peer_hosts` are the host names in GlusterFS.
        """
        self.replacements: dict[str, str] = dict(people)
        nodes = sorted(profile.nodes, key=lambda node: node.name)
        width = len(str(len(nodes)))
        for number, node in enumerate(nodes, 1):
            self.replacements[node.name] = f"node{number:0{width}}"
            first, _dot, domain = node.host.partition(".")
            if _is_host_name(node.host):
                self.replacements.setdefault(first, f"host{number:0{width}}")
                if "." in domain or len(domain) > 3:  # Endings such as "lan" identify no one.
                    self.replacements[domain] = DOMAIN
        for number, host in enumerate(sorted(filter(_is_host_name, peer_hosts)), 1):
            first, _dot, domain = host.partition(".")
            self.replacements.setdefault(first, f"peer{number}")
            if "." in domain:
                self.replacements.setdefault(domain, f"storage.{DOMAIN}")
        self.replacements |= _server_pseudonyms(profile)
        self.replacements[profile.name] = "cluster"
        if profile.location:
            self.replacements[profile.location] = "somewhere"
        words = sorted({word.strip() for word in extra_words} - {""})
        self.unreplaceable_words = tuple(word for word in words if word.lower() in _RESERVED_WORDS)
        words = [word for word in words if word not in self.unreplaceable_words]
        self.replacements |= {word: f"word{number}" for number, word in enumerate(words, 1)}
        self.replacements = {old: new for old, new in self.replacements.items() if old.lower() not in _RESERVED_WORDS}
        self.replaced_words = frozenset(self.replacements)
        self._replace_words = word_replacer(self.replacements)
        self._networks: dict[str, int] = {}
        self._counts: dict[str, int] = {}
        self._node_networks = {host.rpartition(".")[0] for host in profile.node_names_by_host}

    def __call__(self, text: str) -> str:
        if "-----BEGIN " in text:
            text = _CERTIFICATE_PATTERN.sub("***", text)
        if "@" in text:
            text = _MAIL_PATTERN.sub(lambda match: self._pseudonym(match[0], "person{n}@"), text)
        text = self._replace_words(text)
        if ":" in text:
            text = _MAC_PATTERN.sub(self._replace_mac, text)
            text = _IPV6_PATTERN.sub(self._replace_ipv6, text)
        return _DOTTED_NUMBERS.sub(self._replace_dotted_numbers, text)

    def _pseudonym(self, old: str, template: str) -> str:
        """Return the existing pseudonym for `old`, or create the next one from the template."""
        if old not in self.replacements:
            n = self._counts[template] = self._counts.get(template, 0) + 1
            self.replacements[old] = template.format(n=n, high=n >> 8 & 255, low=n & 255)
        return self.replacements[old]

    def _replace_dotted_numbers(self, match: re.Match[str]) -> str:
        """Replace an address. Among more than four numbers, as in a version or an OID, only known networks count."""
        numbers = match[0].split(".")
        start = 0
        while start + 4 <= len(numbers):
            network = ".".join(numbers[start : start + 3])
            is_address = len(numbers) == 4 or network in self._networks or network in self._node_networks
            if is_address and (address := _IPV4_PATTERN.fullmatch(f"{network}.{numbers[start + 3]}")):
                numbers[start : start + 4] = self._replace_ipv4(address).split(".")
                start += 4
            else:
                start += 1
        return ".".join(numbers)

    def _replace_ipv4(self, match: re.Match[str]) -> str:
        a, b, c, d = map(int, match.groups())
        if max(a, b, c, d) > 255 or a in (0, 127) or a >= 224:  # Invalid, unspecified, loopback or multicast.
            return match[0]
        network = self._networks.setdefault(f"{a}.{b}.{c}", len(self._networks))
        prefix = f"10.{network >> 8}.{network & 255}."
        return f"{prefix}{d}" if d in (0, 255) else self._pseudonym(match[0], prefix + "{n}")

    def _replace_mac(self, match: re.Match[str]) -> str:
        old = match[0].lower()
        is_identifying = len(set(old.split(":"))) > 1  # Not the null or the broadcast address.
        return self._pseudonym(old, "02:00:00:00:{high:02x}:{low:02x}") if is_identifying else match[0]

    def _replace_ipv6(self, match: re.Match[str]) -> str:
        try:
            address = IPv6Address(match[0])
        except ValueError:  # For example a time of day.
            return match[0]
        if address.is_loopback or address.is_unspecified or address.is_multicast:
            return match[0]
        return self._pseudonym(address.compressed, "fe80::{n:x}" if address.is_link_local else "fd00::{n:x}")
