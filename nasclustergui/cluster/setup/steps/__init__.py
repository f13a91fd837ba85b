"""The steps of the setup, one module per part. Each function returns only the steps that are still needed."""
