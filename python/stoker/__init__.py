"""Stoker from Python: `Client` runs jobs on a cluster, and `worker` reports from inside one."""

from . import worker
from ._client import Client
from ._errors import ApiError, JobFailed, StokerError, Unavailable
from ._job import Job
from ._result import Result

__version__ = "0.6.0"
__all__ = ["ApiError", "Client", "Job", "JobFailed", "Result", "StokerError", "Unavailable", "worker"]
