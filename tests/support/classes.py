"""Walk a class hierarchy."""


def with_subclasses(base: type) -> list[type]:
    """Return the class and all that derive from it, each once."""
    derived = (kind for child in base.__subclasses__() for kind in with_subclasses(child))
    return list(dict.fromkeys((base, *derived)))
