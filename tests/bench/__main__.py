"""`python -m tests.bench [--tiny] [NAME…]`: run the bench_NAME modules one after another, each in its own process.

Besides `run() -> Iterable[Figure]`, a module defines:

- TINY: smaller values for its constants, by name. `--tiny` uses them to check quickly that it still works.
- LAB = True, if it starts a lab.
- TIMEOUT, in seconds, if it needs longer than the default.
"""

import ast
import importlib
import os
import pkgutil
import subprocess
import sys
import traceback
from contextlib import suppress
from pathlib import Path

import psutil

import tests.bench

PREFIX = "bench_"
DEFAULT_TIMEOUT = 300  # seconds
TINY_OPTION = "--tiny"


def names() -> list[str]:
    """Return all benchmark names."""
    found = (module.name for module in pkgutil.iter_modules(tests.bench.__path__))
    return sorted(name.removeprefix(PREFIX) for name in found if name.startswith(PREFIX))


def needs_lab(name: str) -> bool:
    return bool(_constant(name, "LAB"))


def timeout_of(name: str) -> int:
    return _constant(name, "TIMEOUT") or DEFAULT_TIMEOUT


def _constant(name: str, constant: str) -> int:
    """Return a benchmark's constant, or 0. It is read from the source, because importing a benchmark is slow."""
    source = Path(__file__).with_name(f"{PREFIX}{name}.py").read_text("utf-8")
    for statement in ast.parse(source).body:
        if isinstance(statement, ast.Assign) and ast.unparse(statement.targets[0]) == constant:
            return int(ast.literal_eval(statement.value))
    return 0


def run_here(name: str, *, tiny: bool = False) -> bool:
    """Run one benchmark in this process, and return whether it completed. An error is printed instead of raised."""
    print(f"── {name}", flush=True)
    try:
        module = importlib.import_module(f"tests.bench.{PREFIX}{name}")
        if tiny:
            for constant, value in module.TINY.items():
                getattr(module, constant)  # fails if the constant has been renamed
                setattr(module, constant, value)
        for figure in module.run():
            print(f"   {(figure.without_goal() if tiny else figure).line()}", flush=True)
    except Exception as error:
        print(f"   not measured: {error!r}", flush=True)
        traceback.print_exc()
        return False
    return True


def run_in_subprocess(name: str, *, tiny: bool = False) -> bool:
    """Run one benchmark in a fresh process, so that it inherits no memory or threads from another."""
    command = [sys.executable, "-m", "tests.bench", "--here", name, *([TINY_OPTION] if tiny else [])]
    with subprocess.Popen(command) as process:
        try:
            return process.wait(timeout_of(name)) == 0
        except subprocess.TimeoutExpired as error:
            print(f"   {name}: stopped after {error.timeout:.0f} s", flush=True)
            kill_with_descendants(process.pid)
            return False


def kill_with_descendants(pid: int) -> None:
    """Kill a benchmark and its servers, which would otherwise keep its output open for ever."""
    benchmark = psutil.Process(pid)
    for process in [benchmark, *benchmark.children(recursive=True)]:
        with suppress(psutil.NoSuchProcess):
            process.kill()


def main(words: list[str]) -> int:
    """Run the benchmarks. Return 1 if one did not complete. A missed goal is not a failure."""
    if sys.platform == "linux" and not (os.environ.get("DISPLAY") or os.environ.get("WAYLAND_DISPLAY")):
        os.environ.setdefault("QT_QPA_PLATFORM", "offscreen")
    tiny = TINY_OPTION in words
    words = [word for word in words if word != TINY_OPTION]
    if words[:1] == ["--here"]:
        completed = run_here(words[1], tiny=tiny)
        sys.stdout.flush()
        os._exit(0 if completed else 1)  # the results are printed, so do not wait for threads that still hang
    available = names()
    unknown = [word for word in words if word not in available]
    if unknown:
        print(f"No such benchmark: {', '.join(unknown)}. Available: {', '.join(available)}.", file=sys.stderr)
        return 2
    results = [run_in_subprocess(name, tiny=tiny) for name in words or available]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
