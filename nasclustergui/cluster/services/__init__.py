"""Service discovery: one view of the services in Consul and etcd, and their registration in etcd."""
