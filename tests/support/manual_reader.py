"""A stand-in for a BackgroundReader."""

from nasclustergui.core.job import Job


class ManualReader:
    """Keeps the callbacks of the queries, so that the test answers them."""

    def __init__(self) -> None:
        self.answers = []

    def read(self, owner, work, on_done, on_failed) -> Job:
        self.answers.append(on_done)
        return Job("read")
