"""The fault campaign: random faults in a lab, with real clients as the judge. See docs/fault-campaign.md."""
