"""Compare what Ceph reports with what a postcondition expects."""

from collections.abc import Mapping

from nasclustergui.core.i18n import _


def describe_differences(expected: Mapping[str, str], observed: Mapping[str, object]) -> str:
    """Return a sentence with the observed values that differ from the expected ones, or "" if none does."""
    differences = [f"{key}={observed.get(key)}" for key, value in expected.items() if str(observed.get(key)) != value]
    return _("Ceph reports {values}.").format(values=", ".join(differences)) if differences else ""


def still_exists_text(name: str) -> str:
    return _("{name} still exists.").format(name=name)


def does_not_exist_text(name: str) -> str:
    return _("{name} does not exist.").format(name=name)
