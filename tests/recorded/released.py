"""The command-line interface that scripts rely on. `released_words.json` lists it and only grows.

    sets       option sets shared by many commands; "+change" stands for that whole set
    commands   the arguments: WORD or {one,of,these}, then --flag, --option=VALUE or --option={one,of,these}
               suffixes: ? optional, * any number, + at least one or repeatable, ! required
    plans      command lines whose arguments the parser does not check; each must produce a plan
    answers    the JSON fields of each command line, by path; [] is a list item, * a name from the cluster
    refusal    the JSON fields of an error
    statuses   the exit status of each outcome; names such as "invalid" are the `code` of a JSON error
    variables  environment variables

`released_profile.toml` contains every profile key, and `released_keys.json` is a file written by `etcd export`.

`python -m tests.recorded.released` adds what the application offers now. It runs only the listed command lines, so add
a new command's line by hand, with {} as its value.
"""

import argparse
import json
import re
import shutil
import signal
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.cli import arguments
from nasclustergui.core.errors import Cancelled, NameTaken, NasError
from tests.recorded.examples import NAME
from tests.recorded.offline import Offline, documents
from tests.support.classes import with_subclasses

FOLDER = Path(__file__).parent
FILE = FOLDER / "released_words.json"
MAX_TRIES = 1000  # generated clusters; the rarest plans can be built for only one in a few hundred
STABLE_AFTER = 60  # stop after this many clusters without a new field
_CLUSTER_SPECIFIC = re.compile(rf"$|node\d|.*{NAME}")
Names = Mapping[str, str]  # field names by JSON path


def released() -> dict[str, Any]:
    """Return the content of `released_words.json`."""
    words: dict[str, Any] = json.loads(FILE.read_text(encoding="utf-8"))
    return words


def offline(patch: pytest.MonkeyPatch, folder: Path) -> Offline:
    """Return the offline application, running in a folder with the files that the command lines refer to."""
    patch.chdir(folder)
    for file in ("released_profile.toml", "released_keys.json"):
        shutil.copy(FOLDER / file, folder)
    return Offline(patch)


# ---- Arguments


def offered_commands() -> dict[str, list[str]]:
    """Return the arguments of every current command, in the file's notation."""
    return dict(_commands(arguments.build_parser()))


def _commands(parser: argparse.ArgumentParser, name: str = "") -> Iterator[tuple[str, list[str]]]:
    yield name, [word for action in parser._actions for word in _words(action)]
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for word, below in action.choices.items():
                yield from _commands(below, f"{name} {word}".lstrip())


def _words(action: argparse.Action) -> Iterator[str]:
    if isinstance(action, argparse._SubParsersAction | argparse._HelpAction):
        return
    name = action.metavar if re.fullmatch(r"[A-Z]+", str(action.metavar)) else action.dest.upper()
    value = f"{{{','.join(action.choices)}}}" if action.choices else str(name)
    if not action.option_strings:
        times, mark = (action.nargs, "") if isinstance(action.nargs, int) else (1, action.nargs or "")
        yield from [value + mark] * times
    mark = "+" if isinstance(action, argparse._AppendAction) else "!" if action.required else ""
    for flag in action.option_strings:
        yield flag if action.nargs == 0 else f"{flag}={value}{mark}"


def expand_sets(words: str, sets: Mapping[str, str]) -> list[str]:
    """Split a command's entry into arguments, expanding the option sets."""
    return [each for word in words.split() for each in (sets[word[1:]].split() if word[0] == "+" else [word])]


def _fold_sets(words: list[str], sets: Mapping[str, str]) -> str:
    for name, inner in sets.items():
        if set(inner.split()) <= set(words):
            words = [*(word for word in words if word not in inner.split()), f"+{name}"]
    return " ".join(words)


def lost_words(before: list[str], now: list[str]) -> Iterator[str]:
    """Yield the arguments that used to be accepted and no longer are."""
    places, places_now = ([word for word in words if word[0] != "-"] for words in (before, now))
    if _min_count(places_now) > _min_count(places) or _max_count(places_now) < _max_count(places):
        yield f"“{' '.join(places)}” became “{' '.join(places_now)}”"
    yield from (f"{a} became {b}" for a, b in zip(places, places_now, strict=False) if not _accepts(b, a))
    options, options_now = (dict(w.partition("=")[::2] for w in words if w[0] == "-") for words in (before, now))
    for flag, value in options.items():
        if flag not in options_now:
            yield f"{flag} is not known"
        elif bool(value) != bool(options_now[flag]) or not _accepts(options_now[flag], value):
            yield f"{flag} {value}".strip() + f" became {flag} {options_now[flag]}".rstrip()
    needed, needed_now = ({f for f, value in o.items() if value.endswith("!")} for o in (options, options_now))
    yield from (f"{flag} is needed" for flag in sorted(needed_now - needed))


def _accepts(now: str, before: str) -> bool:
    """Return whether the current argument accepts everything that the released one did."""
    if before.endswith("+") and not now.endswith(("+", "*")):
        return False
    return not now.startswith("{") or (before.startswith("{") and _choices(before) <= _choices(now))


def _choices(word: str) -> set[str]:
    return set(word.rstrip("?*+!").strip("{}").split(","))


def _min_count(places: list[str]) -> int:
    return sum(not place.endswith(("?", "*")) for place in places)


def _max_count(places: list[str]) -> float:
    return float("inf") if any(place.endswith(("*", "+")) for place in places) else len(places)


# ---- Output


def is_planned(program: Offline, line: str) -> bool:
    """Return whether the line produces a plan, or is already in effect, for some generated cluster."""
    answers = (a for seed in range(MAX_TRIES) for a in _answers(program, f"{line} --dry-run", seed))
    return any("plan" in answer or answer.get("code") == "already-so" for answer in answers)


def lost_names(program: Offline, line: str, before: Names) -> Iterator[str]:
    """Yield the released JSON fields that the line no longer outputs."""
    lost = {(place, name) for place, names in before.items() for name in names.split() if name != "*"}
    answered = False
    for seed in range(MAX_TRIES):
        for answer in _successful_answers(program, line, seed):
            answered = True
            lost -= set(_names(answer))
        if answered and not lost:
            return
    if not answered:
        yield "there is no answer"
        return
    yield from (f"“{name}” is missing" + (f" in {place}" if place else "") for place, name in sorted(lost))


def _answers(program: Offline, line: str, seed: int) -> list[Any]:
    _status, out = program.run([*line.split(), "--json"], seed)
    exported = [json.loads(Path(line.split()[3]).read_text())] if line.startswith("etcd export") else []
    return documents(out) + exported


def _successful_answers(program: Offline, line: str, seed: int) -> list[Any]:
    """Return the outputs without errors, since a generated cluster may lack the line's subject."""
    found = _answers(program, line, seed)
    return [a for a in found if not isinstance(a, dict) or "state" in a or not {"error", "hint"} <= a.keys()]


def _names(value: Any, place: str = "") -> Iterator[tuple[str, str]]:
    if isinstance(value, list):
        for each in value:
            yield from _names(each, f"{place}[]")
    elif isinstance(value, dict):
        for key, inner in value.items():
            name = "*" if _CLUSTER_SPECIFIC.match(key) else key
            yield place, name
            yield from _names(inner, f"{place}.{name}".lstrip("."))


def offered_statuses(program: Offline) -> dict[str, int]:
    """Return the current exit status of each outcome."""
    look = ["etcd", "auth", "status", "--json"]
    found = {"done": program.run(look)[0]}
    for kind in with_subclasses(NasError):
        status, out = program.run(look, fault=program.examples.of(kind))
        found |= {answer["code"]: status for answer in documents(out)}
    for name, fault in {"cancelled": Cancelled(), "bug": ZeroDivisionError(), "Ctrl-C": KeyboardInterrupt()}.items():
        found[name] = program.run(look, fault=fault)[0]
    found["SIGTERM"] = program.run(look, meanwhile=lambda: signal.raise_signal(signal.SIGTERM))[0]
    found["name-taken with --ensure"] = program.run(["etcd", "compact", "--ensure"], fault=NameTaken(NAME))[0]
    return found


# ---- Updating the file


def record() -> None:
    """Add the current interface to the file, and print what is no longer offered."""
    words = released()
    for command, now in offered_commands().items():
        before = words["commands"].get(command)
        lost = [] if before is None else list(lost_words(expand_sets(before, words["sets"]), now))
        if not lost:  # the new entry covers everything in the old one
            words["commands"][command] = _fold_sets(now, words["sets"])
        for each in lost:
            print(f"{command}: {each}")
    with pytest.MonkeyPatch.context() as patch, tempfile.TemporaryDirectory() as home:
        for name in ("HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME"):
            patch.setenv(name, home)
        program = offline(patch, Path(home))
        words["statuses"] = offered_statuses(program) | words["statuses"]
        for line, known in words["answers"].items():
            words["answers"][line] = _with_new_names(program, line, known)
    FILE.write_text(json.dumps(words, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")


def _with_new_names(program: Offline, line: str, known: Names) -> Names:
    found = {(place, name) for place, names in known.items() for name in names.split()}
    seed = last = 0
    while seed - last < STABLE_AFTER:
        new = {each for answer in _successful_answers(program, line, seed) for each in _names(answer)} - found
        found = found | new
        last = seed if new else last
        seed = seed + 1
    places = sorted({place for place, _name in found})
    return {place: " ".join(sorted(name for where, name in found if where == place)) for place in places}


if __name__ == "__main__":
    record()
