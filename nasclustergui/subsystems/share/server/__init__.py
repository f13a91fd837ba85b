"""The settings that apply to all SMB shares."""
