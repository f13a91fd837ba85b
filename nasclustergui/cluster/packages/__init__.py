"""Install packages that a feature needs and the nodes lack."""
