"""Error handling that the drivers of etcd and Consul share."""

from collections.abc import Iterator
from contextlib import contextmanager

from nasclustergui.core.errors import OutcomeUnknown, StoreError


@contextmanager
def translate_ambiguous_errors() -> Iterator[None]:
    """Raise OutcomeUnknown for a StoreError after which the change may or may not have been written."""
    try:
        yield
    except StoreError as error:
        if error.outcome_unknown:
            raise OutcomeUnknown(str(error), hint=error.hint, details=error.details) from error
        raise
