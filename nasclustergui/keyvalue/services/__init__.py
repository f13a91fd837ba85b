"""Service registration for either store."""
