"""Parse a byte stream into text, control characters and escape sequences, following ECMA-48 and xterm's ctlseqs.

This subclass of pyte's ByteStream matches entire sequences with regular expressions. pyte's own parser passes one
character at a time through a generator, prints the contents of DCS and APC strings, and raises if a sequence has too
many parameters. Here any input is accepted, unknown sequences are ignored, and the buffer for unfinished sequences is
bounded.
"""

import re
from collections.abc import Callable
from functools import lru_cache
from typing import Any

import pyte

from nasclustergui.subsystems.terminal.emulator.screen import APPLICATION_KEYPAD, TerminalScreen
from nasclustergui.subsystems.terminal.emulator.sgr import apply_sgr

MAX_STRING_LENGTH = 4096  # characters of an OSC string that are kept
MAX_SEQUENCE_LENGTH = 256
MAX_PARAMETERS = 16

_PRINTABLE_TEXT = re.compile("[^\x00-\x1f\x7f-\x9f]+")
_COMPLETE_ASCII_LINES = re.compile("(?:[ -~]*\r\n)+")
_CONTROL_SEQUENCE = re.compile("\x1b\\[([0-?\x00-\x17\x19\x1c-\x1f\x7f]*)([ -/]*)([@-~])")
_CSI_START = re.compile("\x1b\\[[0-?\x00-\x17\x19\x1c-\x1f\x7f]*[ -/]*")
_ESCAPE_SEQUENCE = re.compile("\x1b([ -/]*)([0-~])")
_ESC_START = re.compile("\x1b[ -/]*")
_C1_CONTROL_CHARACTER = re.compile("[\x80-\x9f]")
_STRING_END = re.compile("[\x07\x18\x1a\x1b]")
_STRING_INTRODUCERS = "]P_^Xk"  # after ESC: OSC, DCS, APC, PM, SOS and the title sequence of GNU screen
_PRIVATE_PREFIXES = ("<", "=", ">", "?")
_CANCEL_CHARACTERS = "\x18\x1a"

# final byte → screen method: pyte's table plus the sequences that it lacks
_CSI_HANDLERS = pyte.Stream.csi | {
    "I": "tabs_forward", "S": "scroll_lines_up", "T": "scroll_lines_down", "Z": "tabs_back", "`": "cursor_to_column",
    "b": "repeat", "s": "save_cursor", "u": "restore_cursor",
}  # fmt: skip
# final byte → number of parameters passed to the screen method; one if it is not listed
_PARAMETER_COUNTS = {"H": 2, "f": 2, "r": 2, "h": MAX_PARAMETERS, "l": MAX_PARAMETERS, "s": 0, "u": 0}
_PRIVATE_MODE_HANDLERS = {"h": "set_mode", "l": "reset_mode", "n": "report_device_status"}
_ESCAPE_HANDLERS = pyte.Stream.escape | {"E": "next_line"}


class TerminalStream(pyte.ByteStream):
    """The parser that drives one `TerminalScreen`."""

    def __init__(self, screen: TerminalScreen) -> None:
        self.screen = screen
        self._pending = ""  # an unfinished sequence
        self._string: list[str] | None = None  # an unfinished OSC or DCS, in pieces
        self._string_length = 0
        super().__init__(screen, strict=False)
        self._control_character_handlers = {key: getattr(screen, name) for key, name in pyte.Stream.basic.items()}
        self._escape_handlers = {key: getattr(screen, name) for key, name in _ESCAPE_HANDLERS.items()}
        self._csi_handlers = {
            key: (getattr(screen, name), _PARAMETER_COUNTS.get(key, 1)) for key, name in _CSI_HANDLERS.items()
        }

    def attach(self, screen: Any) -> None:
        """Attach the screen without creating pyte's parser, which is not used."""
        self.listener = screen

    def feed(self, data: bytes) -> None:  # type: ignore[override]
        """Process bytes. A character or sequence may be split across calls."""
        text = self.utf8_decoder.decode(data) if self.use_utf8 else data.decode("latin-1")
        if not text.isascii():
            text = _C1_CONTROL_CHARACTER.sub(lambda match: "\x1b" + chr(ord(match[0]) - 0x40), text)
        text = self._pending + text
        self._pending = ""
        offset = 0
        size = len(text)
        while offset < size:
            offset = self._process_next(text, offset) if self._string is None else self._consume_string(text, offset)

    def _process_next(self, text: str, offset: int) -> int:
        """Process the text or sequence at `offset` and return the offset after it."""
        match = _PRINTABLE_TEXT.match(text, offset)
        if match is not None:
            self.screen.draw(match[0])
            offset = match.end()
            if offset == len(text):
                return offset
        character = text[offset]
        if character == "\x1b":
            return self._parse_escape(text, offset)
        self.screen.last_drawn_char = ""
        handler = self._control_character_handlers.get(character)
        if handler is not None:
            handler()
            if character == "\n":
                return self._draw_plain_lines(text, offset + 1)
        return offset + 1

    def _draw_plain_lines(self, text: str, offset: int) -> int:
        """Draw consecutive plain lines in bulk, since they account for most of a terminal's processing time."""
        match = _COMPLETE_ASCII_LINES.match(text, offset)
        if match is None or not self.screen.can_draw_bulk():
            return offset
        self.screen.draw_bulk(match[0].split("\r\n")[:-1])
        return match.end()

    # ---- Escape sequences

    def _parse_escape(self, text: str, offset: int) -> int:
        kind = text[offset + 1 : offset + 2]
        if kind == "[":
            return self._parse_csi(text, offset)
        if kind and kind in _STRING_INTRODUCERS:
            self._string = [kind]
            self._string_length = 0
            return offset + 2
        self.screen.last_drawn_char = ""
        match = _ESCAPE_SEQUENCE.match(text, offset)
        if match is None:
            return self._handle_incomplete(text, offset, _ESC_START)
        self._dispatch_escape(match[1], match[2])
        return match.end()

    def _dispatch_escape(self, intermediates: str, final: str) -> None:
        if intermediates == "":
            handler = self._escape_handlers.get(final)
            if handler is not None:
                handler()
            elif final == "=":  # DECKPAM
                self.screen.mode.add(APPLICATION_KEYPAD)
            elif final == ">":  # DECKPNM
                self.screen.mode.discard(APPLICATION_KEYPAD)
        elif intermediates in ("(", ")"):
            self.screen.define_charset(final, intermediates)
        elif intermediates == "#" and final == "8":
            self.screen.alignment_display()
        elif intermediates == "%" and final in "@G8":
            self.select_other_charset(final)

    def _handle_incomplete(self, text: str, offset: int, start: re.Pattern[str]) -> int:
        """Handle an incomplete sequence: buffer it if the input ends there, otherwise discard it."""
        match = start.match(text, offset)
        assert match is not None
        end = match.end()
        if end == len(text):
            self._pending = text[offset:] if end - offset <= MAX_SEQUENCE_LENGTH else "\x1b["
        elif text[end] in _CANCEL_CHARACTERS:
            return end + 1
        return end

    def _parse_csi(self, text: str, offset: int) -> int:
        match = _CONTROL_SEQUENCE.match(text, offset)
        if match is None:
            return self._handle_incomplete(text, offset, _CSI_START)
        parameters = match[1]
        if not parameters.isprintable():  # control characters inside a sequence take effect immediately
            for character in parameters:
                if (handler := self._control_character_handlers.get(character)) is not None:
                    handler()
            parameters = "".join(char for char in parameters if "0" <= char <= "?")
        self._dispatch_csi(parameters, match[2], match[3])
        return match.end()

    def _dispatch_csi(self, parameters: str, intermediates: str, final: str) -> None:
        if intermediates or parameters[:1] in _PRIVATE_PREFIXES:
            self._dispatch_extended_csi(parameters, intermediates, final)
        elif final == "m":
            self.screen.style = apply_sgr(self.screen.style, parameters)
        elif (entry := self._csi_handlers.get(final)) is not None:
            handler, parameter_count = entry
            handler(*parse_parameters(parameters)[:parameter_count])
        if final != "b":
            self.screen.last_drawn_char = ""  # REP only repeats an immediately preceding character

    def _dispatch_extended_csi(self, parameters: str, intermediates: str, final: str) -> None:
        prefix, rest = (parameters[:1], parameters[1:]) if parameters[:1] in _PRIVATE_PREFIXES else ("", parameters)
        values = parse_parameters(rest)
        screen = self.screen
        if prefix == "?" and not intermediates:
            if final in _PRIVATE_MODE_HANDLERS:
                handler: Callable[..., None] = getattr(screen, _PRIVATE_MODE_HANDLERS[final])
                handler(*(values if final != "n" else values[:1]), private=True)
            elif final == "J":
                screen.erase_in_display(values[0])
            elif final == "K":
                screen.erase_in_line(values[0])
        elif intermediates == "$" and final == "p" and prefix in ("", "?"):
            screen.report_mode(values[0], is_private=prefix == "?")
        elif prefix == ">" and final == "c" and not intermediates:
            screen.report_secondary_attributes(values[0])
        elif (prefix, intermediates, final) == ("", " ", "q"):
            screen.set_cursor_shape(values[0])
        elif (prefix, intermediates, final) == ("", "!", "p"):
            screen.soft_reset()

    # ---- Control strings

    def _consume_string(self, text: str, offset: int) -> int:
        """Consume an OSC, DCS or similar string up to ST or BEL.

        Any other escape also ends it and starts a new sequence.
        """
        assert self._string is not None
        match = _STRING_END.search(text, offset)
        end = match.start() if match is not None else len(text)
        if self._string_length < MAX_STRING_LENGTH:
            self._string.append(text[offset : min(end, offset + MAX_STRING_LENGTH)])
            self._string_length += end - offset
        if match is None:
            return end
        if match[0] == "\x1b":
            if end + 1 == len(text):
                self._pending = "\x1b"
                return end + 1
            self._finish_string()
            is_string_terminator = text[end + 1] == "\\"
            return end + 2 if is_string_terminator else end
        if match[0] in _CANCEL_CHARACTERS:
            self._string = None
        else:
            self._finish_string()
        return end + 1

    def _finish_string(self) -> None:
        assert self._string is not None
        kind, *pieces = self._string
        self._string = None
        if kind == "]":
            self._dispatch_osc("".join(pieces))

    def _dispatch_osc(self, text: str) -> None:
        """Handle OSC titles, the working directory and colour queries.

        Clipboard access (52) is deliberately unsupported.
        """
        code, _semicolon, rest = text.partition(";")
        if code in ("0", "2"):
            self.screen.set_title(rest)
        elif code == "7":
            self.screen.set_directory(rest)
        elif code in ("10", "11") and rest == "?":
            self.screen.report_color(int(code))


@lru_cache(maxsize=1024)
def parse_parameters(parameters: str) -> tuple[int, ...]:
    """Parse "1;;5" as (1, 0, 5), with at most `MAX_PARAMETERS` values, each capped at 9999."""
    parts = parameters.split(";")[:MAX_PARAMETERS]
    return tuple(min(int(part), 9999) if part.isdigit() and len(part) < 9 else 0 for part in parts)
