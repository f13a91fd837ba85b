"""One window for the tests of a file: to open it costs the lab and the test as much as many a test does."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager

import pytest

from nasclustergui.ui import theme
from tests.lab.app import App

Fresh = Callable[[], AbstractContextManager[App]]
Lend = Callable[[Fresh], AbstractContextManager[App]]
HOME = ("HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME", "XDG_STATE_HOME")


class Kept:
    """The window from test to test. After a failed test, or one that left work running, the next gets a new one."""

    def __init__(self) -> None:
        self._app: App | None = None
        self._open = ExitStack()
        self._home: dict[str, str] = {}

    @contextmanager
    def lent(self, request: pytest.FixtureRequest, patch: pytest.MonkeyPatch, fresh: Fresh) -> Iterator[App]:
        """For one test, in the home that the window was opened with; `fresh` opens one."""
        if self._app is None:
            self._home = {name: os.environ[name] for name in HOME}
            self._app = self._open.enter_context(fresh())
        else:
            for name, folder in self._home.items():
                patch.setenv(name, folder)
            self._app.read_anew()
        failed = request.session.testsfailed
        yield self._app
        if request.session.testsfailed > failed or self._app.jobs.running():
            self.close()
        else:
            if (theme.name(), theme.scale()) != ("light", 1.0):  # it restyles and paints every widget
                theme.use("light")
            self._app.tidy()

    def close(self) -> None:
        self._app = None
        self._open.close()
