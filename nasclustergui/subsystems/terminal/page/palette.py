"""Terminal colours for the light and dark themes, chosen so that all text is readable on its background. No Qt.

Programs pick from 16 colours that assume a black screen, so "white" would be invisible on a white one. Foreground and
background therefore have separate tables, and pairs with too little contrast are adjusted (WCAG 2.2: 4.5:1, or 3:1 for
dim text).
"""

from dataclasses import dataclass
from functools import lru_cache

from nasclustergui.subsystems.terminal.emulator.cells import (
    DEFAULT_COLOR,
    DIM,
    HIDDEN,
    REVERSE,
    TRUE_COLOR_FLAG,
    CellStyle,
)
from nasclustergui.ui.theme import tokens

MIN_CONTRAST = 4.5
MIN_CONTRAST_DIM = 3.0
# xterm's palette has the 16 ANSI colours, then a 6 × 6 × 6 colour cube, then greys
_FIRST_CUBE_COLOR = 16
_FIRST_GREY = 232
_CUBE_LEVELS = (0, 95, 135, 175, 215, 255)


@dataclass(frozen=True)
class TerminalPalette:
    """The terminal colours of one theme, as "#RRGGBB".

    Attributes:
        text, background: The default colours.
        foregrounds, backgrounds: The 16 ANSI colours for text and for backgrounds.
        selected: The background of the selection.
        match, current_match: The backgrounds of search matches and of the current match.
        min_contrast: The minimum contrast ratio of text.
    """

    text: str
    background: str
    foregrounds: tuple[str, ...]
    backgrounds: tuple[str, ...]
    selected: str
    match: str
    current_match: str
    min_contrast: float = MIN_CONTRAST


def _hex_colors(text: str) -> tuple[str, ...]:
    return tuple(f"#{word}" for word in text.split())


LIGHT = TerminalPalette(
    text=tokens.THEMES["light"]["text"],
    background=tokens.THEMES["light"]["surface"],
    foregrounds=(*_hex_colors("111827 B81C14 136C31 8A4A00 0059BF 7A2EA6 0B6670 525C6B"),
     *_hex_colors("5F6877 C5221A 1A7A3A 915800 0066D6 8B3DB8 0A7480 434C5A")),
    backgrounds=(*_hex_colors("111827 C5221A 1F8A43 B9770E 0059BF 7A2EA6 0B7A85 D5DAE1"),
     *_hex_colors("868E9B E0524A 3BAA5F D69A2E 4D94EB A66BD0 35A3AE FFFFFF")),
    selected="#BBD9FF",
    match="#FFE39A",
    current_match="#FFB84D",
)  # fmt: skip
DARK = TerminalPalette(
    text=tokens.THEMES["dark"]["text"],
    background=tokens.THEMES["dark"]["sidebar"],
    foregrounds=(*_hex_colors("7E8898 FF7B72 4CD471 E3B341 6CB0FF D39BF5 45D0D8 D5DBE3"),
     *_hex_colors("98A2B0 FF9C94 7BE695 FFD166 93C8FF E6C0FB 7FE4E9 FFFFFF")),
    backgrounds=(*_hex_colors("000000 8E2323 1E6B34 7A5A10 1F4E8C 6B3A91 146A70 C3CAD5"),
     *_hex_colors("4B5768 B93A34 2F8F4A A57C1C 2F6FC0 8C56B5 1F8F96 FFFFFF")),
    selected="#274B7A",
    match="#5A4310",
    current_match="#9A6A00",
)  # fmt: skip
CONTRAST_LIGHT = TerminalPalette(
    text="#000000",
    background="#FFFFFF",
    foregrounds=LIGHT.foregrounds,
    backgrounds=LIGHT.backgrounds,
    selected="#CFE3FF",
    match="#FFE39A",
    current_match="#FFB84D",
    min_contrast=7.0,
)
CONTRAST_DARK = TerminalPalette(
    text="#FFFFFF",
    background="#000000",
    foregrounds=DARK.foregrounds,
    backgrounds=DARK.backgrounds,
    selected="#08305F",
    match="#5A4310",
    current_match="#7A5400",
    min_contrast=7.0,
)
PALETTES = {"light": LIGHT, "dark": DARK, "contrast-light": CONTRAST_LIGHT, "contrast-dark": CONTRAST_DARK}


def color_to_int(color: str) -> int:
    """Convert "#RRGGBB" to 0xRRGGBB."""
    return int(color[1:], 16)


def resolve_color(value: int, table: tuple[str, ...], default: str) -> str:
    """Convert a cell's colour to "#RRGGBB". `table` has the 16 ANSI colours; then come xterm's cube and its greys."""
    if value == DEFAULT_COLOR:
        return default
    if value & TRUE_COLOR_FLAG:
        return f"#{value & 0xFFFFFF:06X}"
    if value < _FIRST_CUBE_COLOR:
        return table[value]
    if value >= _FIRST_GREY:
        level = 8 + 10 * (value - _FIRST_GREY)
        return f"#{level:02X}{level:02X}{level:02X}"
    red, green, blue = (_CUBE_LEVELS[(value - _FIRST_CUBE_COLOR) // step % 6] for step in (36, 6, 1))
    return f"#{red:02X}{green:02X}{blue:02X}"


@lru_cache(maxsize=4096)
def style_colors(theme_name: str, style: CellStyle, reverse: bool = False) -> tuple[str, str]:
    """Return the foreground and background of a style in a theme. `reverse` is the screen-wide reverse video mode."""
    palette = PALETTES[theme_name]
    swapped = bool(style.flags & REVERSE) != reverse
    if swapped:
        foreground = resolve_color(style.bg, palette.foregrounds, palette.background)
        background = resolve_color(style.fg, palette.backgrounds, palette.text)
    else:
        foreground = resolve_color(style.fg, palette.foregrounds, palette.text)
        background = resolve_color(style.bg, palette.backgrounds, palette.background)
    if style.flags & HIDDEN:
        return background, background
    if style.flags & DIM:
        return ensure_contrast(blend(foreground, background, 0.35), background, MIN_CONTRAST_DIM), background
    return ensure_contrast(foreground, background, palette.min_contrast), background


@lru_cache(maxsize=4096)
def ensure_contrast(foreground: str, background: str, min_contrast: float = MIN_CONTRAST) -> str:
    """Return the foreground, blended towards black or white until it has enough contrast with the background."""
    if tokens.contrast_ratio(foreground, background) >= min_contrast:
        return foreground
    for step in range(1, 11):
        for end in ("#000000", "#FFFFFF"):
            adjusted = blend(foreground, end, step / 10)
            if tokens.contrast_ratio(adjusted, background) >= min_contrast:
                return adjusted
    return "#000000" if tokens.luminance(background) > 0.18 else "#FFFFFF"


def blend(first: str, second: str, fraction: float) -> str:
    """Blend two colours. `fraction` is the weight of the second one."""
    pairs = ((int(first[i : i + 2], 16), int(second[i : i + 2], 16)) for i in (1, 3, 5))
    return "#" + "".join(f"{round(a + (b - a) * fraction):02X}" for a, b in pairs)
