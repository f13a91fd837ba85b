"""Rules for code that builds plans: it declares what it touches, and its refusals work with `--ensure`."""

import ast
from collections.abc import Iterator

from tests.support.source import PACKAGE, calls

# Leases, and releasing the lock that other plans wait for
EXEMPT_FILES = ("coordination/plans.py", "cluster_lock/model.py")
UNRELATED_MESSAGES = (  # In these messages, "already" is about something other than the requested state.
    "is already a learner",
    "listens at {url} already",
    "{host} is already in the profile as {node}",
    "{volume} keeps {kind} already",
    "The etcd that already runs on {node}",
    "Port 3100 or 9095 of {node} is already in use",
    "Another resource already has “{setting}”",
    "{node} already has other load balancers",
    "{file} already exists",
    "{path} already exists",
    "The cluster description already sets",
)


def test_every_plan_declares_its_affected_resources() -> None:
    missing = []
    for path, name, call in calls():
        if name != "Plan" or path.as_posix().endswith(EXEMPT_FILES):
            continue
        if len(call.args) < 7 and "locked_resources" not in {keyword.arg for keyword in call.keywords}:
            missing.append(f"{path.relative_to(PACKAGE)}:{call.lineno}")
    assert not missing


def _plain_refusals() -> Iterator[tuple[str, str]]:
    """Yield the messages of all plain InvalidInput errors in code that builds plans."""
    makers = tuple(str(PACKAGE / folder) for folder in ("cli", "cluster/membership", "subsystems"))
    for file, name, call in calls():
        if name == "InvalidInput" and (str(file).startswith(makers) or "cli" in file.with_suffix("").parts):
            words = (part.value for arg in call.args[:1] for part in ast.walk(arg) if isinstance(part, ast.Constant))
            yield file.name, " ".join(str(word) for word in words)


def test_messages_with_already_use_a_specific_error_class() -> None:
    found = [(file, text) for file, text in _plain_refusals() if "already" in text or "Nothing would" in text]
    assert [one for one in found if not any(known in one[1] for known in UNRELATED_MESSAGES)] == []
