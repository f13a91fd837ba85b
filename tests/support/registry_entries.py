"""Adds entries to the registry for the duration of a test."""

from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from nasclustergui import registry
from nasclustergui.cli import arguments
from nasclustergui.window import main_window


@contextmanager
def registered(entry: registry.RegistryEntry) -> Iterator[None]:
    entries = (*registry.registry_entries(), entry)
    with pytest.MonkeyPatch.context() as patch:
        for module in (registry, arguments, main_window):
            patch.setattr(module, "registry_entries", lambda: entries)
        registry.subsystems.cache_clear()
        try:
            yield
        finally:
            registry.subsystems.cache_clear()
