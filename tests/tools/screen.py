"""A virtual X display: `python -m tests.tools.screen COMMAND…`, or `with virtual_screen() as env`.

xvfb-run is not used because it leaks its Xvfb on Ctrl-C, and two instances may pick the same display number.
"""

import os
import signal
import subprocess
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager

SIZE = "1920x1200x24"
OPTIONS = ("-nolisten", "tcp", "-noreset")
SERVER_TIMEOUT = 30.0  # seconds for the server to start or exit


class NoScreen(Exception):
    """The X server failed to start."""


@contextmanager
def virtual_screen(size: str = SIZE, environment: Mapping[str, str] = os.environ) -> Iterator[dict[str, str]]:
    """Start a private display, and yield a copy of `environment` that uses it.

    The server picks a free display number, and exits with this process however that ends.
    """
    reading, writing = os.pipe()
    # use a separate session so that Ctrl-C stops the program before its display
    server = subprocess.Popen(
        ["setpriv", "--pdeathsig", "TERM", "Xvfb", "-displayfd", str(writing), "-screen", "0", size, *OPTIONS],
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        pass_fds=(writing,),
        start_new_session=True,
    )
    os.close(writing)
    try:
        with os.fdopen(reading) as pipe:
            number = pipe.readline().strip()  # empty if the server exited
        if not number:
            raise NoScreen("Xvfb does not start: is the package xvfb installed and /tmp writable?")
        yield {**_without_users_display(environment), "DISPLAY": f":{number}", "QT_QPA_PLATFORM": "xcb"}
    finally:
        server.terminate()
        try:
            server.wait(SERVER_TIMEOUT)
        except subprocess.TimeoutExpired:
            server.kill()
            server.wait()


def _without_users_display(environment: Mapping[str, str]) -> dict[str, str]:
    return {key: value for key, value in environment.items() if key not in ("WAYLAND_DISPLAY", "XAUTHORITY")}


def main(command: list[str]) -> int:
    """Run the command on a private display and return its exit status."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM))
    try:
        with virtual_screen() as environment:
            code = subprocess.run(command, env=environment, check=False).returncode
            return code if code >= 0 else 128 - code  # report a signal the way shells do
    except NoScreen as error:
        print(error, file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 128 + signal.SIGINT


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
