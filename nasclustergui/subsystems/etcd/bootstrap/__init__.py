"""Creating an etcd cluster with mutual TLS on new machines, and extending it."""
