"""The spellings of on and off in GlusterFS's options, which are stored as they were typed."""

TRUE_VALUES = ("on", "enable", "true", "yes", "1")
FALSE_VALUES = ("off", "disable", "false", "no", "0")


def is_on(value: str) -> bool:
    return value.strip().lower() in TRUE_VALUES
