"""Check that the manual's directions can be followed in the demo's window, in English and in German.

A path such as **Actions → Bricks → Add bricks…** must exist click by click, up to the dialog that it opens. A name
that is called a page or a tab must be one. If a sentence names a page or a tab, the controls that it names must be
there, and not behind another tab. That the other quoted texts exist is tested in unit/project/test_manual.py.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import product

from nasclustergui.core.manual import manual_pages
from nasclustergui.subsystems.gluster.actions import VolumeAction, volume_actions
from tests.gui.page_checks.routes import Route, RouteCollector, Stop, StopKind
from tests.tools import catalogue

SENTENCE_END = re.compile(r"[.;]\s|\||\n\s*\n|\n\s*- ")
QUOTED = re.compile(r"\*\*(.+?)\*\*")
PLACES = {
    StopKind.PAGE: re.compile(r"\*\*([^*]+)\*\* page\b|\b(?:[Dd]ie|der) Seite \*\*([^*]+)\*\*"),
    StopKind.TAB: re.compile(r"\*\*([^*]+)\*\* tab\b|\bTab \*\*([^*]+)\*\*"),
}


class WindowMap:
    """Judges directions by the routes of a window."""

    def __init__(self, routes: Iterable[Route]) -> None:
        self._routes_to: dict[str, set[Route]] = defaultdict(set)
        for route in routes:
            self._routes_to[route[-1].label].add(route)

    def find_mistakes(self, markdown: str) -> Iterator[str]:
        for sentence in SENTENCE_END.split(markdown):
            yield from self._mistakes_in(" ".join(sentence.split()).replace("** → **", " → "))

    def _mistakes_in(self, sentence: str) -> Iterator[str]:
        places = [(kind, "".join(name)) for kind, pattern in PLACES.items() for name in pattern.findall(sentence)]
        for kind, name in places:
            if not any(route[-1].kind is kind for route in self._routes_to[name]):
                yield f"{name} is no {kind.name.lower()}"
        paths = [re.sub("… → .*", "…", text).split(" → ") for text in QUOTED.findall(sentence)]
        named = {label for path in paths for label in path}
        for path in paths:
            routes = [route for route in self._routes_to[path[-1]] if _ends_with(route, path)]
            if not routes and len(path) > 1:
                yield f"{' → '.join(path)} does not exist"
            elif routes and places and not any(_is_described(route, named, places) for route in routes):
                actual = " → ".join(stop.label for stop in min(routes, key=len))
                yield f"{path[-1]} is not at {places[0][1]}, but at {actual}"


def _ends_with(route: Route, path: list[str]) -> bool:
    clicks = [stop.label for stop in route if stop.label in path or not stop.is_implied]
    return clicks[-len(path) :] == path


def _is_described(route: Route, named: set[str], places: list[tuple[StopKind, str]]) -> bool:
    """Return whether a sentence with these names leads along the route. Menus need not be named."""
    page, *stops = route
    tabs = [stop for stop in stops if stop.kind is StopKind.TAB]
    if any(tab.label not in named and not tab.is_implied for tab in tabs):
        return False
    return page.label in named or all(kind is StopKind.TAB for kind, _name in places)


def routes_missing_from_demo() -> Iterator[Route]:
    """Yield the routes that exist only in states that the demo does not end in."""
    bricks_menu = (Stop("GlusterFS", StopKind.PAGE), Stop("Actions"), Stop("Bricks"))
    yield (*bricks_menu, Stop(volume_actions()[VolumeAction.REMOVAL_FINISH].text))
    yield (Stop("Alerts", StopKind.PAGE), Stop("Set up Prometheus…"))  # the remedy of several alerts


def in_german(routes: Iterable[Route]) -> Iterator[Route]:
    """Translate the routes, which saves a second window. A label with several translations gets each of them."""
    translations = defaultdict(set)
    for message in catalogue.read("de"):
        translations[message.id].add(message.string)
    for route in routes:
        choices = [[stop._replace(label=text) for text in translations.get(stop.label, [stop.label])] for stop in route]
        yield from product(*choices)


class DirectionsChecker(RouteCollector):
    """Reports the directions in the manual that lead nowhere."""

    def finish(self) -> None:
        routes = {*self.routes, *routes_missing_from_demo()}
        for language, window_map in (("en", WindowMap(routes)), ("de", WindowMap(in_german(routes)))):
            for page in manual_pages(language):
                self.faults += [f"{page.path}: {mistake}" for mistake in window_map.find_mistakes(page.markdown)]
