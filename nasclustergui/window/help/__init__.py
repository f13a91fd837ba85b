"""The manual in the window: its viewer, and which page F1 opens."""
