"""Register and deregister services."""
