"""Judge from a bucket's ACL and policy whether anyone can use it without being named, and who is named."""

import json
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from fnmatch import fnmatchcase
from typing import Any

from nasclustergui.core.access.clients import is_every_address
from nasclustergui.core.access.model import Rights
from nasclustergui.subsystems.ceph.s3.model import BucketGrantee, PublicAccess

_WRITE_PERMISSIONS = 0x02 | 0x08 | 0x20  # Objects, the ACL, and objects through Swift
_WRITE_ACTIONS = (
    *("s3:putobject", "s3:deleteobject", "s3:deleteobjectversion", "s3:deletebucket"),
    *("s3:putbucketpolicy", "s3:putbucketacl", "s3:putlifecycleconfiguration"),
)
_READ_PERMISSIONS = 0x01 | 0x08 | 0x10
_READ_ACTIONS = (
    *("s3:getobject", "s3:getobjectversion", "s3:listbucket", "s3:listbucketversions"),
    *("s3:putbucketpolicy", "s3:putbucketacl"),
)
# Negated operators, and those that also match a missing value, admit strangers.
_MATCHING_OPERATORS = ("IpAddress", "StringEquals", "StringEqualsIgnoreCase", "StringLike", "ArnEquals", "ArnLike")
_IDENTITY_KEYS = ("aws:sourceip", "aws:userid", "aws:username", "aws:principalarn", "aws:principaltag/")
_USER_ARN = re.compile(r"arn:aws:iam::([^:]*):user/(.+)")
_POLICY_ERRORS = (ValueError, LookupError, TypeError, AttributeError, RecursionError)


def public_access(acl_permissions: int, policy: str) -> PublicAccess:
    """Return the widest access that is granted. Denying statements are ignored, so that none is overlooked."""
    granted = [PublicAccess.NONE]
    if acl_permissions:
        granted.append(PublicAccess.WRITE if acl_permissions & _WRITE_PERMISSIONS else PublicAccess.READ)
    try:
        granted += _granted_by_policy(policy)
    except _POLICY_ERRORS:
        granted.append(PublicAccess.UNKNOWN)
    return max(granted, key=list(PublicAccess).index)


def named_grantees(acl: Mapping[str, int], policy: str, *, owner: str) -> tuple[BucketGrantee, ...]:
    """Return all but the owner. Conditions and denying statements are ignored."""
    grantees = [
        BucketGrantee(user, Rights.of(read=bool(bits & _READ_PERMISSIONS), write=bool(bits & _WRITE_PERMISSIONS)))
        for user, bits in acl.items()
    ]
    with suppress(*_POLICY_ERRORS):  # `public_access` reports such a policy.
        for statement in _allowing_statements(policy):
            rights = Rights.of(read=_allows(statement, _READ_ACTIONS), write=_allows(statement, _WRITE_ACTIONS))
            grantees += (BucketGrantee(_user_id(name), rights) for name in _principals(statement))
    return tuple(each for each in grantees if each.name not in ("", "*", owner) and each.rights is not Rights.NONE)


def _user_id(principal: str) -> str:
    match = _USER_ARN.fullmatch(principal)
    return "$".join(filter(None, match.groups())) if match else principal


def _granted_by_policy(policy: str) -> Iterator[PublicAccess]:
    for statement in _allowing_statements(policy):
        if "*" not in _principals(statement):
            continue
        if _limits_clients(statement.get("Condition", {})):
            yield PublicAccess.CONDITIONAL
        else:
            yield PublicAccess.WRITE if _allows(statement, _WRITE_ACTIONS) else PublicAccess.READ


def _allowing_statements(policy: str) -> Iterator[Any]:
    statements = _as_list(json.loads(policy.rstrip("\0"))["Statement"]) if policy else []
    return (statement for statement in statements if statement["Effect"] == "Allow")


def _allows(statement: Any, actions: tuple[str, ...]) -> bool:
    patterns = [pattern.lower() for pattern in _as_list(statement.get("Action", "*"))]
    return any(fnmatchcase(action, pattern) for action in actions for pattern in patterns)


def _limits_clients(condition: Any) -> bool:
    """Return whether it depends on who the client is. Anyone can use TLS or send a header."""
    return any(
        key.lower().startswith(_IDENTITY_KEYS) and not any(map(is_every_address, _as_list(values)))
        for operator in _MATCHING_OPERATORS
        for key, values in condition.get(operator, {}).items()
    )


def _principals(statement: Any) -> list[str]:
    """Older gateways apply a statement without a principal to everyone."""
    principal = statement.get("Principal", "*")
    groups = principal.values() if isinstance(principal, dict) else [principal]
    return [name for names in groups for name in _as_list(names)]


def _as_list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value]
