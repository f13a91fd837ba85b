"""Formats numbers without losing digits."""


def exact_number(value: float) -> str:
    """Return the shortest text that reads back as the same number: "90", "1234567890", "0.05"."""
    return repr(float(value)).removesuffix(".0")
