"""Stoker from Python: `Client` runs jobs on a cluster, and `worker` reports from inside one."""

from . import worker
from ._client import Client
from ._curve import Curve
from ._errors import ApiError, JobFailed, RolloutFailed, StokerError, Unavailable
from ._job import BestTask, Job
from ._result import Result
from ._service import Service
from ._workflow import Workflow

__version__ = "0.6.0"
__all__ = [
    "ApiError",
    "BestTask",
    "Client",
    "Curve",
    "Job",
    "JobFailed",
    "Result",
    "RolloutFailed",
    "Service",
    "StokerError",
    "Unavailable",
    "Workflow",
    "worker",
]
