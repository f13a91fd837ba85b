"""Select Graphic Rendition: apply parameters such as "1;38;5;208" to a style.

See ECMA-48 8.3.117, xterm and ISO 8613-6.
"""

from functools import lru_cache

from nasclustergui.subsystems.terminal.emulator import cells
from nasclustergui.subsystems.terminal.emulator.cells import DEFAULT_COLOR, DEFAULT_STYLE, TRUE_COLOR_FLAG, CellStyle

_SET_FLAGS = {
    1: cells.BOLD,
    2: cells.DIM,
    3: cells.ITALIC,
    4: cells.UNDERLINE,
    5: cells.BLINK,
    6: cells.BLINK,
    7: cells.REVERSE,
    8: cells.HIDDEN,
    9: cells.STRIKE,
    21: cells.UNDERLINE,
}
_CLEAR_FLAGS = {
    22: cells.BOLD | cells.DIM,
    23: cells.ITALIC,
    24: cells.UNDERLINE,
    25: cells.BLINK,
    27: cells.REVERSE,
    28: cells.HIDDEN,
    29: cells.STRIKE,
}
# the codes of the 16 ANSI colours → palette index
_FOREGROUND_COLORS = {code: index for index, code in enumerate([*range(30, 38), *range(90, 98)])}
_BACKGROUND_COLORS = {code: index for index, code in enumerate([*range(40, 48), *range(100, 108)])}
_DEFAULT_FOREGROUND = 39
_DEFAULT_BACKGROUND = 49
# the codes that are followed by a palette index or an RGB colour
_SET_FOREGROUND = 38
_SET_BACKGROUND = 48
_SET_UNDERLINE_COLOR = 58
_MAX_PARAMETERS = 32  # further parameters are ignored


@lru_cache(maxsize=2048)
def apply_sgr(style: CellStyle, parameters: str) -> CellStyle:
    """Return the style after applying an SGR sequence. Unknown parameters are ignored."""
    values = parameters.split(";")[:_MAX_PARAMETERS]
    index = 0
    while index < len(values):
        number, _colon, subparameters = values[index].partition(":")
        code = _parse_number(number)
        if code in (_SET_FOREGROUND, _SET_BACKGROUND, _SET_UNDERLINE_COLOR):
            color, used = (
                (_parse_colon_color(subparameters), 1) if subparameters else _parse_semicolon_color(values[index + 1 :])
            )
            style = _with_color(style, code, color)
            index += used
        else:
            style = _apply_code(style, code, subparameters)
            index += 1
    return style


def _parse_number(value: str) -> int:
    return min(int(value), 9999) if value.isascii() and value.isdigit() and len(value) < 9 else 0


def _apply_code(style: CellStyle, code: int, subparameters: str) -> CellStyle:
    if code == 0:
        return DEFAULT_STYLE
    if code == 4 and subparameters == "0":  # 4:0 is no underline; the styles 4:1 to 4:5 are all drawn as a single line
        return style._replace(flags=style.flags & ~cells.UNDERLINE)
    if code in _SET_FLAGS:
        return style._replace(flags=style.flags | _SET_FLAGS[code])
    if code in _CLEAR_FLAGS:
        return style._replace(flags=style.flags & ~_CLEAR_FLAGS[code])
    if code in _FOREGROUND_COLORS:
        return style._replace(fg=_FOREGROUND_COLORS[code])
    if code in _BACKGROUND_COLORS:
        return style._replace(bg=_BACKGROUND_COLORS[code])
    if code == _DEFAULT_FOREGROUND:
        return style._replace(fg=DEFAULT_COLOR)
    if code == _DEFAULT_BACKGROUND:
        return style._replace(bg=DEFAULT_COLOR)
    return style


def _with_color(style: CellStyle, code: int, color: int | None) -> CellStyle:
    if color is None or code == _SET_UNDERLINE_COLOR:  # underlines always have the text colour
        return style
    return style._replace(fg=color) if code == _SET_FOREGROUND else style._replace(bg=color)


def _parse_colon_color(subparameters: str) -> int | None:
    """Parse a colour in colon syntax: "5:208", "2::255:128:0" or "2:255:128:0"."""
    kind, *values = subparameters.split(":")
    if kind == "5" and values:
        return _palette_color(_parse_number(values[0]))
    if kind == "2" and len(values) >= 3:
        return _rgb_color(values[-3:] if len(values) == 3 else values[1:4])
    return None


def _parse_semicolon_color(values: list[str]) -> tuple[int | None, int]:
    """Parse "5;208" or "2;255;128;0". Return the colour and the number of parameters used, including the
    leading 38.
    """
    if values and values[0] == "5":
        return (_palette_color(_parse_number(values[1])) if len(values) > 1 else None), 3
    if values and values[0] == "2":
        return (_rgb_color(values[1:4]) if len(values) > 3 else None), 5
    return None, 1


def _palette_color(index: int) -> int | None:
    return index if 0 <= index < 256 else None


def _rgb_color(values: list[str]) -> int | None:
    red, green, blue = (min(_parse_number(value), 255) for value in values)
    return TRUE_COLOR_FLAG | red << 16 | green << 8 | blue
