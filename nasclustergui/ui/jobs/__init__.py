"""Background jobs and polling, and the dock that shows running jobs."""
