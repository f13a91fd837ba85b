"""Shared settings of the unit tests."""

import gc

from hypothesis import HealthCheck, settings
from hypothesis.internal.conjecture import providers

import nasclustergui.ui.pyside_features  # noqa: F401  # Otherwise PySide reads the source of every imported module.

# Use the same cases in every run, and do not fail on a busy machine.
settings.register_profile("seeded", derandomize=True, deadline=None, suppress_health_check=[HealthCheck.too_slow])
settings.load_profile("seeded")
# Otherwise the cases would include constants of whichever modules earlier tests have imported.
providers._get_local_constants = providers.Constants

gc.set_threshold(20_000, 20, 20)  # thousands of small tests leave little garbage, and each collection takes time
