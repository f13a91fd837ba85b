"""Design tokens: colours, fonts, spacing and sizes. Plain data, no Qt."""

# Each role has an opaque #RRGGBB value for each of the four themes. The high-contrast themes have 7:1 for all text,
# 4.5:1 for outlines, and no tints (badges are outlined).
_THEME_NAMES = ("light", "dark", "contrast-light", "contrast-dark")
_COLORS = {
    # Surfaces, from back to front
    "canvas": ("#F3F4F6", "#10151D", "#FFFFFF", "#000000"),  # Window behind cards
    "sidebar": ("#EAECF0", "#0C1017", "#FFFFFF", "#000000"),  # Navigation
    "surface": ("#FFFFFF", "#191F29", "#FFFFFF", "#000000"),  # Cards, tables, dialogs
    "inset": ("#F7F8FA", "#141A23", "#FFFFFF", "#000000"),  # Table header, code, inset boxes, drop zones
    "raised": ("#FFFFFF", "#252D3A", "#FFFFFF", "#0B0F15"),  # Menus, tooltips, toasts
    "hover": ("#F1F4F8", "#212936", "#EEF2F7", "#1C2430"),  # Row or button under the pointer
    "selected": ("#DCEBFF", "#17365C", "#CFE3FF", "#08305F"),  # Selected row, current page
    # Lines
    "line": ("#E1E4E9", "#2B3442", "#5A6373", "#8F99A8"),  # Separators, card outline (decorative, no minimum contrast)
    "control": ("#868E9B", "#707B8C", "#2F3742", "#C3CAD5"),  # Outline of inputs, check boxes, slots (3:1)
    # Button outline (no minimum contrast, because the label identifies the button)
    "button": ("#C3CAD4", "#424D5E", "#2F3742", "#C3CAD5"),
    # Text
    "text": ("#111827", "#F3F4F6", "#000000", "#FFFFFF"),  # Values, names
    "text_secondary": ("#434C5A", "#C3CAD5", "#1B222C", "#EEF1F5"),  # Labels, secondary text
    "text_muted": ("#5A6373", "#9BA5B3", "#2F3742", "#D3D9E2"),  # Captions, units, placeholders (still 4.5:1)
    "disabled": ("#9AA2AE", "#667080", "#5A6373", "#8F99A8"),  # Disabled text (no minimum contrast)
    # Interaction: blue means clickable
    "accent": ("#007AFF", "#0A84FF", "#0050B3", "#6DB3FF"),  # Focus ring, current marker, first series (3:1)
    "accent_text": ("#0059BF", "#6DB3FF", "#003E8C", "#9CCBFF"),  # Links, selected text (4.5:1)
    "accent_fill": ("#0066D6", "#0B6AD1", "#003E8C", "#0B4E9C"),  # Primary button
    "on_fill": ("#FFFFFF", "#FFFFFF", "#FFFFFF", "#FFFFFF"),  # Text on accent_fill, critical_fill, band_*
    # States: foreground (icon, text) and tint (badge, banner)
    "ok": ("#136C31", "#4CD471", "#0A4A1F", "#7DF09C"),
    "ok_bg": ("#E3F5E8", "#12301D", "#FFFFFF", "#000000"),
    "warn": ("#8A4A00", "#FFB04A", "#5E3200", "#FFC880"),
    "warn_bg": ("#FFF1DB", "#38270E", "#FFFFFF", "#000000"),
    "critical": ("#B81C14", "#FF8078", "#8C0F09", "#FFADA8"),
    "critical_bg": ("#FDE9E7", "#421A1A", "#FFFFFF", "#000000"),
    "critical_fill": ("#C5221A", "#C9302A", "#8C0F09", "#8C0F09"),  # Destructive button
    "busy": ("#7A2EA6", "#D39BF5", "#571C7A", "#E5C2FA"),  # Background activity: heal, rebalance, sync
    "busy_bg": ("#F4EAFB", "#2F1D3D", "#FFFFFF", "#000000"),
    "unknown": ("#525C6B", "#A7B0BD", "#2F3742", "#D3D9E2"),  # Unknown, stale, deliberately stopped
    "unknown_bg": ("#E9ECF0", "#29313D", "#FFFFFF", "#000000"),
    # Environment stripe (never the hue of a state)
    "band_prod": ("#A3154F", "#C02A6C", "#7D0C3A", "#C02A6C"),
    "band_test": ("#0B6E68", "#0E7A73", "#064A46", "#0E7A73"),
    "band_lab": ("#4B5563", "#5A6575", "#2F3742", "#5A6575"),
}
THEMES = {name: {role: colors[n] for role, colors in _COLORS.items()} for n, name in enumerate(_THEME_NAMES)}

# Chart series are distinguished by colour, dash pattern and label.
SERIES_COLORS = {
    "light": ("#0066D6", "#B45309", "#0F766E", "#7A2EA6", "#A3154F", "#434C5A"),
    "dark": ("#4DA3FF", "#F2A33A", "#34C3B2", "#C084F5", "#F472A8", "#C3CAD5"),
}

# Font families, then (size in logical pixels, weight) per style. All sizes scale with the user's text size.
SANS = "Inter"
MONO = "JetBrains Mono"
FONT_STYLES = {
    "display": (26, 600),  # The number on a tile
    "title": (20, 600),  # Page title, dialog title
    "heading": (15, 600),  # Card title, verdict
    "body": (13, 400),
    "strong": (13, 600),
    "medium": (13, 500),  # Buttons, navigation
    "caption": (12, 400),  # Labels, secondary lines
    "label": (12, 500),  # Badge, table header
    "tick": (11, 400),  # The smallest text, for chart axes only
    "mono": (12, 400),  # Commands, paths, IDs, log lines
}

RADIUS = {"badge": 4, "control": 6, "card": 10}
# In logical pixels: the heights of rows and controls, the sides of icons, and the widths of sidebar and indent
SIZES = {
    "row": 30,
    "header": 30,
    "nav": 30,
    "button": 32,
    "button_small": 26,
    "input": 32,
    "badge": 20,
    "icon": 16,
    "icon_nav": 18,
    "sidebar": 240,
    "sidebar_narrow": 56,
    "status_bar": 28,
    "band": 4,  # Thickness of the coloured stripe that marks a production, test or lab cluster
    "indent": 20,
    "meter": 6,
    "hit": 24,  # Minimum size of a click target
}


def luminance(color: str) -> float:
    """Return the relative luminance of #RRGGBB as defined by WCAG 2.2."""

    def channel(v: int) -> float:
        c = v / 255
        return c / 12.92 if c <= 0.04045 else ((c + 0.055) / 1.055) ** 2.4

    r, g, b = (channel(int(color[i : i + 2], 16)) for i in (1, 3, 5))
    return 0.2126 * r + 0.7152 * g + 0.0722 * b


def contrast_ratio(a: str, b: str) -> float:
    """Return the contrast ratio of two colours, from 1 to 21."""
    hi, lo = sorted((luminance(a), luminance(b)), reverse=True)
    return (hi + 0.05) / (lo + 0.05)


SURFACES = ("canvas", "sidebar", "surface", "inset", "raised", "hover", "selected")


def color_pairs() -> list[tuple[str, str, float]]:
    """Return (foreground, background, minimum contrast) for every combination that the application draws."""
    result = [(text, surface, 4.5) for text in ("text", "text_secondary") for surface in SURFACES]
    result += [("text_muted", surface, 4.5) for surface in SURFACES]
    result += [("accent_text", surface, 4.5) for surface in SURFACES]
    result += [
        (state, surface, 4.5)
        for state in ("ok", "warn", "critical", "busy", "unknown")
        for surface in (*SURFACES, f"{state}_bg")
    ]
    result += [
        (text, f"{state}_bg", 4.5)
        for text in ("text", "text_secondary")
        for state in ("ok", "warn", "critical", "busy", "unknown")
    ]
    result += [
        ("on_fill", fill, 4.5) for fill in ("accent_fill", "critical_fill", "band_prod", "band_test", "band_lab")
    ]
    result += [("control", surface, 3.0) for surface in ("surface", "inset", "canvas")]
    result += [("accent", surface, 3.0) for surface in ("surface", "inset", "canvas", "sidebar")]
    result += [(band, "canvas", 3.0) for band in ("band_prod", "band_test", "band_lab")]
    return result


def contrast_failures() -> list[str]:
    """Describe every colour pair that is below its minimum contrast. The high-contrast themes require 7:1."""
    result = []
    for name, theme in THEMES.items():
        floor = 7.0 if name.startswith("contrast") else 4.5
        for fg, bg, minimum in color_pairs():
            required = floor if minimum == 4.5 and not fg.startswith("on_") else minimum
            ratio = contrast_ratio(theme[fg], theme[bg])
            if ratio < required:
                result.append(f"{name}: {fg} on {bg} is {ratio:.2f}, needs {required}")
    for name, colors in SERIES_COLORS.items():
        for color in colors:
            ratio = contrast_ratio(color, THEMES[name]["surface"])
            if ratio < 3:
                result.append(f"{name}: series {color} is {ratio:.2f}, needs 3")
    return result
