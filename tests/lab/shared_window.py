"""One window shared by the tests of a module, since opening it takes as long as many a test."""

import os
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager

import pytest

from nasclustergui.ui.theme import manager as theme
from tests.lab.app import App

WindowFactory = Callable[[], AbstractContextManager[App]]
Lend = Callable[[WindowFactory], AbstractContextManager[App]]
HOME_VARIABLES = ("HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME", "XDG_STATE_HOME")


class SharedWindow:
    """Keeps a window open between tests. It is replaced after a test that failed or left a job running."""

    def __init__(self) -> None:
        self._app: App | None = None
        self._open = ExitStack()
        self._home: dict[str, str] = {}

    @contextmanager
    def lent(self, request: pytest.FixtureRequest, patch: pytest.MonkeyPatch, fresh: WindowFactory) -> Iterator[App]:
        """Lend the window to one test, restoring the home directory it was opened with. `fresh` opens a new one."""
        if self._app is None:
            self._home = {name: os.environ[name] for name in HOME_VARIABLES}
            self._app = self._open.enter_context(fresh())
        else:
            for name, folder in self._home.items():
                patch.setenv(name, folder)
            self._app.read_for_planning()
        failed = request.session.testsfailed
        yield self._app
        if request.session.testsfailed > failed or self._app.jobs.running():
            self.close()
        else:
            # switching the theme restyles and repaints every widget
            if (theme.theme_name(), theme.text_scale_factor()) != ("light", 1.0):
                theme.apply_theme("light")
            self._app.reset()

    def close(self) -> None:
        self._app = None
        self._open.close()
