"""Show the cluster as one server in File Explorer and the Finder."""
