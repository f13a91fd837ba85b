"""Remove dead agents."""
