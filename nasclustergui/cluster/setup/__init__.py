"""Creates a cluster from freshly installed machines."""
