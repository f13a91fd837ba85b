"""Recovery from lost quorum."""
