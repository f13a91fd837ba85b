"""Copying the cluster's keys between etcd and Consul, and switching from one to the other."""
