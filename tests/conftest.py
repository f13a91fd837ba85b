"""Setup shared by all tests: no display, no access to the user's files, and English texts."""

import gc
import os
import signal
from collections.abc import Iterator
from itertools import count
from pathlib import Path

import pytest

from tests.tools.results import failure_log
from tests.tools.tiers import NOT_SLOW

os.environ.setdefault("QT_QPA_PLATFORM", "offscreen")
os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")  # its threads spin for 0.1 s when NumPy is imported
OUTPUT = Path(__file__).resolve().parent / "output"
gc.disable()  # until collection has finished


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--subpart", metavar="ID", help="run this entry of a file's SUBPARTS; if empty, its other tests")


def pytest_configure(config: pytest.Config) -> None:
    """Run the quick tier unless tests are named or selected."""
    if config.args_source is config.ArgsSource.TESTPATHS and not (config.option.markexpr or config.option.keyword):
        config.option.markexpr = NOT_SLOW
        os.environ["QT_QPA_PLATFORM"] = "offscreen"  # Desktops set this variable too.
    _reset_inherited_state()


def _reset_inherited_state() -> None:
    """Keep the way in which the tests were started, such as `nohup` or `&`, from changing their results."""
    os.umask(0o022)
    for name in ("COLUMNS", "LINES"):
        os.environ.pop(name, None)
    signal.signal(signal.SIGINT, signal.default_int_handler)
    for number in (signal.SIGHUP, signal.SIGQUIT) if os.name == "posix" else ():
        if signal.getsignal(number) is signal.SIG_IGN:
            signal.signal(number, lambda *_: None)  # Unlike SIG_IGN, a handler is not passed on to other programs.


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    wanted = config.getoption("subpart")
    if wanted is not None:
        config.hook.pytest_deselected(items=[item for item in items if subpart_of(item) != wanted])
        items[:] = [item for item in items if subpart_of(item) == wanted]


def subpart_of(item: pytest.Item) -> str:
    """Return the test's parameter ID if its file lists that in SUBPARTS, or else ""."""
    parameter_id = item.callspec.id if hasattr(item, "callspec") else ""
    return parameter_id if parameter_id in getattr(item.module, "SUBPARTS", ()) else ""


def pytest_collection_finish() -> None:
    """Freeze the loaded modules and tests so that the garbage collector does not scan them repeatedly."""
    gc.freeze()
    gc.enable()


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item) -> Iterator[None]:
    """Log a failure at once, so that it counts also if the run is stopped later."""
    report = yield
    if report.failed and item.config.option.xmlpath:
        with failure_log(item.config.invocation_params.dir / item.config.option.xmlpath).open("ab") as log:
            log.write(f"{item.nodeid}\n".encode())
    return report


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown() -> Iterator[None]:
    """Pause automatic garbage collection, which the window turns off altogether.

    A collection that starts inside one QObject's destructor can deadlock in that of another.
    """
    threshold = gc.get_threshold()
    gc.set_threshold(0)
    try:
        return (yield)
    finally:
        gc.set_threshold(*threshold)


@pytest.fixture(scope="session")
def _homes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """Generate new directory names. pytest's own numbering would list all earlier directories for every test."""
    folder = tmp_path_factory.mktemp("homes")
    return (folder / str(n) for n in count())


@pytest.fixture(autouse=True)
def name_records(monkeypatch: pytest.MonkeyPatch) -> dict[str, tuple[str, ...]]:
    """Answer the lookups of the server's name from this table, so that none reaches the machine's DNS server."""
    records: dict[str, tuple[str, ...]] = {}
    monkeypatch.setattr("nasclustergui.remote.name_lookup.resolve_ipv4", lambda name: records.get(name, ()))
    return records


@pytest.fixture(autouse=True)
def _own_home(_homes: Iterator[Path], monkeypatch: pytest.MonkeyPatch) -> None:
    """Redirect profiles, known hosts, the audit log and settings to a directory of this test."""
    home = next(_homes)
    home.mkdir(0o700)
    for name, folder in (("XDG_CONFIG_HOME", "config"), ("XDG_DATA_HOME", "data"), ("XDG_STATE_HOME", "state")):
        monkeypatch.setenv(name, str(home / folder))
    for name, folder in (("WIN_PD_OVERRIDE_APPDATA", "config"), ("WIN_PD_OVERRIDE_LOCAL_APPDATA", "data")):
        monkeypatch.setenv(name, str(home / folder))
    for name in ("HOME", "USERPROFILE"):
        monkeypatch.setenv(name, str(home))
    monkeypatch.setenv("LANGUAGE", "en")
    monkeypatch.setenv("PYTHON_KEYRING_BACKEND", "keyring.backends.null.Keyring")
    monkeypatch.delenv("SSH_AUTH_SOCK", raising=False)


@pytest.fixture(scope="session")
def output() -> Path:
    """Return the directory for screenshots, which CI keeps as artifacts."""
    OUTPUT.mkdir(parents=True, exist_ok=True)
    return OUTPUT
