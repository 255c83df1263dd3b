"""Averages gradients in buckets during the backward pass. DistributedDataParallel's wait cannot be interrupted."""

from __future__ import annotations

import itertools
from functools import partial

import torch

from ._collectives import Group
from ._errors import StokerError
from ._shards import is_sharded, local

_BUCKET_BYTES = 25 << 20


class _Bucket:
    def __init__(self, parameters: list[torch.Tensor], extra: int = 0) -> None:
        self.parameters = parameters
        sizes = [local(parameter).numel() for parameter in parameters] + [extra]
        like = local(parameters[0]) if parameters else torch.empty(0, dtype=torch.float32, device="cpu")
        self.flat = like.new_zeros(sum(sizes))
        parts = self.flat.split(sizes)
        self.views = [(parameter, parts[i].view(local(parameter).shape)) for i, parameter in enumerate(parameters)]
        self.extra = parts[-1]
        self.computed = 0

    def start(self, group: Group) -> None:
        for parameter, view in self.views:
            if parameter.grad is None:
                view.zero_()
            else:
                torch.div(local(parameter.grad).to_dense(), group.size, out=view)
        group.start_sum(self.flat)


class Gradients:
    """Belongs to one group, because a collective that was given up may still write to the buckets."""

    def __init__(self, parameters: list[torch.Tensor], group: Group, numbers: int) -> None:
        self._group = group
        lists: list[list[torch.Tensor]] = []
        filling: dict[object, tuple[list[torch.Tensor], int]] = {}
        for parameter in reversed(parameters):
            kind = parameter.dtype, parameter.device
            bucket, size = filling.get(kind, ([], _BUCKET_BYTES))
            if size >= _BUCKET_BYTES:
                bucket, size = [], 0
                lists.append(bucket)
            bucket.append(parameter)
            filling[kind] = bucket, size + local(parameter).numel() * parameter.element_size()
        # The numbers share a bucket where they can, which saves a collective.
        last = filling.get((torch.float32, torch.device("cpu")), ([], 0))[0]
        self._early = [_Bucket(bucket) for bucket in lists if bucket is not last]
        self._last = _Bucket(last, len(parameters) + numbers)
        self._views = [pair for bucket in (*self._early, self._last) for pair in bucket.views]
        self._started = 0
        self._used: list[float] = []

    def backward(self, loss: torch.Tensor) -> None:
        hooks = []
        for bucket in self._early:
            trainable = [parameter for parameter in bucket.parameters if parameter.requires_grad]
            bucket.computed = len(bucket.parameters) - len(trainable)
            if hasattr(loss, "register_post_accumulate_grad_hook"):  # Since PyTorch 2.1.
                hook = partial(self._computed, bucket, set())
                hooks += [parameter.register_post_accumulate_grad_hook(hook) for parameter in trainable]
        try:
            loss.backward()
        finally:
            for handle in hooks:
                handle.remove()

    def _computed(self, bucket: _Bucket, seen: set[int], parameter: torch.Tensor) -> None:
        if id(parameter) in seen:
            raise StokerError("a parameter got two gradients in one pass; use checkpoint(..., use_reentrant=False)")
        seen.add(id(parameter))
        bucket.computed += 1
        # All ranks must start the buckets in the same order.
        while self._started < len(self._early):
            following = self._early[self._started]
            if following.computed < len(following.parameters):
                break
            following.start(self._group)
            self._started += 1

    def average(self, numbers: list[float], also: torch.Tensor) -> list[float]:
        """Computes each gradient's mean over the ranks, sums `also` in place, and returns the sums of `numbers`."""
        for bucket in self._early[self._started :]:
            bucket.start(self._group)
        self._started = 0
        if also.numel():
            self._group.start_sum(also)
        if self._group.gpu:
            # An aborted NCCL kernel leaves wrong sums. The last bucket uses Gloo, and so confirms that no rank aborted.
            self._group.wait()
        used = [float(parameter.grad is not None) for parameter, _ in self._views]
        self._last.extra.copy_(torch.tensor(used + numbers))
        self._last.start(self._group)
        self._group.wait()
        sums: list[float] = self._last.extra.tolist()
        self._used = sums[: len(used)]
        return sums[len(used) :]

    def assign(self) -> None:
        """Replaces the gradients with their means."""
        for parameter, view in itertools.compress(self._views, self._used):
            if is_sharded(parameter):
                if parameter.grad is None:
                    parameter.grad = torch.empty_like(parameter)
                local(parameter.grad).copy_(view)
            else:
                parameter.grad = view if parameter.is_contiguous() else torch.empty_like(parameter).copy_(view)

    def used(self) -> set[int]:
        """Returns the ids of the parameters that got a gradient on some rank."""
        return {id(parameter) for parameter, _ in itertools.compress(self._views, self._used)}
