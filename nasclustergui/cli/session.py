"""Open the session for commands that connect to a cluster: `status` and those of the subsystems.

They run in loops and over slow links, so connections are started first and the remaining modules are loaded meanwhile.
"""

import sys
from argparse import Namespace
from collections.abc import Iterator
from contextlib import AbstractContextManager, ExitStack, closing, contextmanager, nullcontext
from functools import partial
from importlib import import_module
from typing import TYPE_CHECKING, Any

from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.terminal import ask_secret, print_stderr
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_day_and_time
from nasclustergui.local import profiles
from nasclustergui.local.profiles import selected_profile_file
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.remote.ssh.nodes import SshNodes

if TYPE_CHECKING:
    from nasclustergui.core.job import Job
    from nasclustergui.core.plan import Plan
    from nasclustergui.execution.driver import SideEffectFinder
    from nasclustergui.session.session import Session

# The thread switch interval in seconds, a tenth of Python's default, so that SSH handshakes keep running while the main
# thread imports modules.
SWITCH_INTERVAL = 0.0005


@contextmanager
def open_session(options: Namespace) -> Iterator[Session]:
    """Yield a session that is already connecting to the selected cluster, and always close it afterwards."""
    if options.recording:
        with open_playback_session(options) as session:
            yield session
        return
    file = selected_profile_file(options.cluster)
    profile = profiles.load_profile(file)
    credentials = StoreOrPromptCredentials(SecretStore(), ask_secret)
    # A command may name a "module:function" that applies its own login options to the profile and the credentials.
    if adapt := getattr(options, "adapt", ""):
        profile, credentials = import_function(adapt)(profile, credentials, options)
    nodes = SshNodes(profile, credentials)
    try:
        sys.setswitchinterval(SWITCH_INTERVAL)
        # import these first, so that they do not compete with the other imports
        for module in ("lean_paramiko", "connect"):
            import_module(f"nasclustergui.remote.ssh.{module}")
        nodes.connect_all()
        from nasclustergui.session.session import Session

        session = Session(profile, credentials, nodes=nodes)
        session.file = file
        session.executor.observe_plan = partial(_observe_plan, session)
        session.skip_slow_nodes()
    except BaseException:
        nodes.close()
        raise
    try:
        yield session
    finally:
        session.close()


def _observe_plan(session: Session, plan: Plan, job: Job) -> AbstractContextManager[SideEffectFinder | None]:
    if not plan.nodes:
        return nullcontext()
    from nasclustergui.cluster.side_effects.watch import SideEffectWatch  # Slow to import.

    return SideEffectWatch(session).observe(plan, job)


@contextmanager
def open_playback_session(options: Namespace) -> Iterator[Session]:
    """Yield a session for the given recording, with the clock set to the given time."""
    if options.cluster:
        raise InvalidInput(_("--cluster and --recording cannot be used together."), field="recording")
    from nasclustergui.core import clock
    from nasclustergui.recording.find import open_recording
    from nasclustergui.session.playback import playback_session

    with ExitStack() as cleanup:
        playback = cleanup.enter_context(closing(open_recording(options.recording, options.at)))
        cleanup.callback(clock.set_playback_clock, None)
        clock.set_playback_clock(playback.clock.now)
        if not getattr(options, "check", False):
            print_stderr(_("Recording at {time}").format(time=format_day_and_time(playback.clock.now())))
        yield cleanup.enter_context(closing(playback_session(playback)))


def status(options: Namespace) -> int:
    if options.timeout is not None:
        raise InvalidInput(_("--timeout requires --check."), field="timeout")
    with open_session(options) as session:
        from nasclustergui.cli.status import show_status

        state = run_without_progress("status", lambda job: session.add_probe_results(session.read_all(job), job))
        return show_status(state, as_json=options.json)


def run_handler(options: Namespace) -> int:
    """Open a session, run the command's handler, and return its exit status."""
    with open_session(options) as session:
        options.assess_health = partial(_assess_health, session)
        return int(import_function(options.handler)(session, options))


def _assess_health(session: Session, subsystem_id: str, reading: object) -> object:
    from nasclustergui.cli.object_health import assess_subsystem  # Most commands do not need it.

    return assess_subsystem(session, subsystem_id, reading)


def import_function(name: str) -> Any:
    """Import and return the function named by "module:function"."""
    module, _colon, function = name.partition(":")
    return getattr(import_module(module), function)
