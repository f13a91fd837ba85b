"""Features that work on either key-value store, etcd or Consul."""
