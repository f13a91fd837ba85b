"""Install and set up a service on an existing cluster."""
