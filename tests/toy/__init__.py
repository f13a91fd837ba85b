"""A minimal subsystem, which shows that one registry entry is enough to appear everywhere."""
