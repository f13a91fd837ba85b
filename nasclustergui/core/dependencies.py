"""Walk everything that something needs, directly or indirectly, and report each fault with the chain that led to it."""

from collections import deque
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass

from nasclustergui.core.errors import CommandFailed, UnexpectedOutput
from nasclustergui.core.i18n import _, join_sentences


@dataclass(frozen=True)
class DependencyFault:
    """Why a dependency would not be available or, with `is_unknown`, why that cannot be ruled out."""

    text: str
    advice: str = ""
    is_unknown: bool = False


@dataclass(frozen=True)
class BrokenChain[T: Hashable]:
    """A fault of the last of the `links`, each of which needs the next."""

    links: tuple[T, ...]
    fault: DependencyFault

    def describe(self, name_of: Callable[[T], str]) -> str:
        if len(self.links) == 1:
            return self.fault.text
        first, second, *others = map(name_of, self.links)
        chain = _("{name} needs {dependency}").format(name=first, dependency=second)
        for name in others:
            chain = _("{chain}, which needs {dependency}").format(chain=chain, dependency=name)
        return join_sentences(chain, self.fault.text)


def find_broken_chains[T: Hashable](
    roots: Sequence[T], inspect: Callable[[T], Iterable[T | DependencyFault]]
) -> Iterator[BrokenChain[T]]:
    """Inspect the roots and all that they need, once each, and yield every fault with its shortest chain.

    `inspect` yields an item's own faults and its direct dependencies. An item that cannot be read is an unknown fault.
    Other NasErrors, such as a lost connection, end the walk.
    """
    seen = set(roots)
    pending: deque[tuple[T, ...]] = deque((root,) for root in dict.fromkeys(roots))
    while pending:
        links = pending.popleft()
        try:
            for found in inspect(links[-1]):
                if isinstance(found, DependencyFault):
                    yield BrokenChain(links, found)
                elif found not in seen:
                    seen.add(found)
                    pending.append((*links, found))
        except (CommandFailed, UnexpectedOutput) as error:
            yield BrokenChain(links, DependencyFault(str(error), advice=error.hint, is_unknown=True))
