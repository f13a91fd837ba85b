"""Find all dialogs of the application by introspection, so that no test can forget one."""

import importlib
import inspect
import pkgutil
import typing
from annotationlib import Format
from collections.abc import Iterator, Set
from typing import Any
from unittest.mock import Mock

from PySide6.QtWidgets import QDialog, QWidget

import nasclustergui
from nasclustergui.core.profile import Profile
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.runner import JobRunner
from tests.recorded.examples import Examples, hints
from tests.support.cluster_scenes import PROFILE

SEEDS = range(8)  # Tried in turn until the generated arguments fit together


def dialog_classes(base: type[QDialog] = QDialog) -> Iterator[type[QDialog]]:
    """Yield all dialog classes of the application that have no subclasses."""
    for kind in base.__subclasses__():
        if kind.__module__.startswith("nasclustergui."):
            subclasses = list(dialog_classes(kind))
            yield from subclasses or [kind]


def import_application() -> None:
    for module in pkgutil.walk_packages(nasclustergui.__path__, "nasclustergui."):
        importlib.import_module(module.name)


def all_dialog_classes() -> list[type[QDialog]]:
    """Import the whole application, and return its `dialog_classes`."""
    import_application()
    return list(dict.fromkeys(dialog_classes()))


def remaining_dialogs(opened: Set[type], window: QWidget, jobs: JobRunner) -> Iterator[QDialog]:
    """Build each dialog that has not been opened yet from generated arguments. Raises if none fit."""
    for kind in all_dialog_classes():
        if kind not in opened:
            yield build_with_examples(kind, window, jobs)


def build_with_examples(kind: type[QDialog], window: QWidget, jobs: JobRunner) -> QDialog:
    parameters = list(inspect.signature(kind.__init__, annotation_format=Format.FORWARDREF).parameters.values())[1:]
    known = hints(kind.__init__)
    error: Exception | None = None
    for seed in SEEDS:
        examples = Examples(seed)
        examples._plain |= {Profile: lambda: PROFILE, QWidget: lambda: window, JobRunner: lambda: jobs}
        arguments = {p.name: _example(examples, known[p.name], window) for p in parameters if p.default is p.empty}
        if "parent" in known:
            arguments["parent"] = window
        try:
            return kind(**arguments)
        except (KeyError, ValueError, AttributeError, TypeError) as misfit:  # The generated arguments are inconsistent
            error = misfit
    raise AssertionError(f"{kind.__name__} was never opened: it needs a scene in dialog_scenes") from error


def _example(examples: Examples, kind: Any, window: QWidget) -> Any:
    if typing.get_origin(kind) is DialogContext:
        return DialogContext(examples.of(typing.get_args(kind)[0]), PROFILE, window, Mock())
    return examples.of(kind)
