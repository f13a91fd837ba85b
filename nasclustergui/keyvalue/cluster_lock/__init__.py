"""The cluster lock, which lets only one administrator change the cluster at a time."""
