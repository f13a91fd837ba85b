"""The wizard that creates a cluster. It is here because it uses the window's node table and login dialogs."""
