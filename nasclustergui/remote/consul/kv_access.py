"""Finds out whether Consul hides keys from the token. It filters listings silently, but refuses a single key openly."""

import re
from enum import Enum, auto
from http import HTTPStatus
from typing import Any

from nasclustergui.remote.consul.errors import ConsulError
from nasclustergui.remote.consul.kv_format import (
    is_url_addressable,
    parse_name,
    translate_parse_errors,
    url_addressable_prefix,
)
from nasclustergui.remote.consul.kv_requests import KeyRequests

# A name that no rule for a single key or a longer prefix is likely to match.
_PROBE_NAME = b"nasclustergui-access-probe"
_MAX_PROBES = 100
# A string or a bare word. Policies are in HCL or JSON, and either can be written in several ways.
_RULE_WORD = re.compile(r'"([^"\n]*)"|([\w.-]+)')


class KeyVisibility(Enum):
    COMPLETE = auto()
    PARTIAL = auto()
    UNKNOWN = auto()  # The prefix is readable, but a rule for a part of it cannot be ruled out.


def read_visibility(requests: KeyRequests, prefix: bytes) -> KeyVisibility:
    """Return whether the token sees all keys under a prefix.

    Its policies are not interpreted: Consul itself is asked for each name that a policy with a "deny" mentions.
    """
    if _is_refused(requests, prefix + _PROBE_NAME):
        return KeyVisibility.PARTIAL
    names = _names_to_probe(requests, prefix)
    if names is None:
        response = requests.get(url_addressable_prefix(prefix), {"keys": True})
        return KeyVisibility.PARTIAL if response.filtered_by_acls else KeyVisibility.UNKNOWN
    is_partial = any(_is_refused(requests, key) for name in names for key in (name, name + _PROBE_NAME))
    return KeyVisibility.PARTIAL if is_partial else KeyVisibility.COMPLETE


def _is_refused(requests: KeyRequests, key: bytes) -> bool:
    try:
        requests.read_key(key)
    except ConsulError as error:
        if error.permission_denied:
            return True
        raise
    return False


def _names_to_probe(requests: KeyRequests, prefix: bytes) -> set[bytes] | None:
    """Return the names under the prefix that a rule may deny, or None if they cannot all be determined."""
    try:
        rules = "\n".join(policy for policy in _read_policies(requests) if "deny" in policy.lower())
    except ConsulError as error:
        if error.request_rejected:
            return set() if error.status == HTTPStatus.UNAUTHORIZED else None  # 401: ACLs are disabled
        raise
    words = {quoted or bare for quoted, bare in _RULE_WORD.findall(rules)} - {""}
    names = {name for name in map(parse_name, words) if name.startswith(prefix)}
    has_escapes = "\\" in rules
    return None if has_escapes or len(names) > _MAX_PROBES or not all(map(is_url_addressable, names)) else names


def _read_policies(requests: KeyRequests) -> list[str]:
    """Return the rules of the token, its policies and those of its roles. The last two need `acl = "read"`."""

    def read(path: str) -> Any:
        return requests.client.get(f"/v1/acl/{path}", requests.job)

    with translate_parse_errors():
        token = read("token/self")
        roles = [read(f"role/{role['ID']}") for role in token.get("Roles") or ()]
        policy_ids = {policy["ID"] for owner in (token, *roles) for policy in owner.get("Policies") or ()}
        return [token.get("Rules") or "", *(read(f"policy/{policy_id}")["Rules"] for policy_id in policy_ids)]
