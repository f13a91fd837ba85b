"""What the cluster's store records about each node: its registration, drain and unfinished maintenance."""
