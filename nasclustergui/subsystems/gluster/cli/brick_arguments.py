"""Parse the arguments of `gluster volume create` and `add-brick` the same way as the gluster CLI."""

from dataclasses import dataclass

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable

_COUNT_KEYWORDS = ("replica", "arbiter", "thin-arbiter", "disperse", "disperse-data", "redundancy", "stripe")


@dataclass(frozen=True)
class BrickArguments:
    """The parsed arguments. A count that was not given is 0.

    Attributes:
        bricks: The brick names in order, such as "node1:/bricks/d1/data".
        force: Whether the last argument was `force`.
        thin_arbiter: "host:/path" of the thin arbiter, which is not included in `bricks`, or "".
    """

    bricks: tuple[str, ...]
    replica: int = 0
    arbiter: int = 0
    disperse: int = 0
    redundancy: int = 0
    force: bool = False
    thin_arbiter: str = ""


def parse_brick_arguments(words: list[str]) -> BrickArguments:
    """Parse `[replica N [arbiter N | thin-arbiter 1]] [disperse N …] BRICK… [force]`.

    Raises InvalidInput for an unknown keyword, an invalid count, missing bricks or inconsistent counts.
    """
    rest = list(words)
    counts: dict[str, int] = {}
    force = False
    if rest and rest[-1] == "force":
        rest.pop()
        force = True
    while rest and ":" not in rest[0]:
        word = rest.pop(0)
        if word in _COUNT_KEYWORDS:
            counts[word] = _parse_count(word, rest.pop(0) if rest else "", counts)
        elif word == "transport" and rest[:1] == ["tcp"]:
            rest.pop(0)
        elif word != "distribute":
            text = _("Unexpected argument “{word}”.").format(word=printable(word))
            hint = _(
                "After the name, specify replica, arbiter, disperse or redundancy, each with a number, and "
                "then the bricks."
            )
            raise InvalidInput(text, hint=hint)
    bricks = tuple(rest)
    if not bricks:
        raise InvalidInput(_("No bricks were specified."), hint=_("Specify bricks as NODE:/PATH, separated by spaces."))
    if invalid := next((brick for brick in bricks if ":/" not in brick), None):
        text = _("“{brick}” is not a valid brick name.").format(brick=printable(invalid))
        raise InvalidInput(text, hint=_("Specify bricks as NODE:/PATH."))
    return _validate(bricks, counts, force)


def _parse_count(word: str, number: str, counts: dict[str, int]) -> int:
    if word == "stripe":
        raise InvalidInput(_("GlusterFS no longer supports striped volumes."), hint=_("Use disperse instead."))
    if word in counts:
        raise InvalidInput(_("“{word}” is specified twice.").format(word=word))
    if not number.isascii() or not number.isdigit() or len(number) > 4:
        text = _("“{word}” must be followed by a number, not “{found}”.")
        raise InvalidInput(text.format(word=word, found=printable(number)))
    if not int(number) and word != "arbiter":  # treating 0 as not given would create a different type of volume
        raise InvalidInput(_("The number after “{word}” must be at least 1.").format(word=word))
    return int(number)


def _validate(bricks: tuple[str, ...], counts: dict[str, int], force: bool) -> BrickArguments:
    data, replica, arbiter = (counts.get(word, 0) for word in ("disperse-data", "replica", "arbiter"))
    disperse, redundancy, thin = (counts.get(word, 0) for word in ("disperse", "redundancy", "thin-arbiter"))
    if data and not disperse:
        disperse = data + redundancy if redundancy else len(bricks)
    if data and not redundancy:
        redundancy = disperse - data
    if data and (redundancy < 1 or data + redundancy != disperse):
        raise InvalidInput(_("disperse-data and redundancy do not add up to disperse."))
    if redundancy and not disperse:
        disperse = len(bricks)
    if disperse and replica:
        raise InvalidInput(_("A volume cannot be both replicated and dispersed."))
    if arbiter and not replica:
        raise InvalidInput(_("An arbiter requires a replica count."), hint=_("Use replica 3 arbiter 1."))
    if thin and (thin > 1 or replica != 2 or arbiter or len(bricks) < 3):
        hint = _("Specify replica 2 thin-arbiter 1, then the bricks, and finally the thin arbiter as HOST:/PATH.")
        raise InvalidInput(_("A thin arbiter requires exactly two replicas."), hint=hint)
    set_bricks, thin_arbiter = (bricks[:-1], bricks[-1]) if thin else (bricks, "")
    return BrickArguments(
        bricks=set_bricks,
        replica=replica,
        arbiter=arbiter,
        disperse=disperse,
        redundancy=redundancy,
        force=force,
        thin_arbiter=thin_arbiter,
    )
