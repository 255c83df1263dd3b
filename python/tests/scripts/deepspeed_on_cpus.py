"""Lets DeepSpeed 0.14 run on CPUs over Gloo, with a newer PyTorch. Its engine and its checkpoints are unchanged."""

import os
import sys
import types

import numpy
import torch.distributed.elastic.agent.server.api as elastic

# It imports these, and calls them only for oneCCL, or for a configuration that is a file.
for name in ("intel_extension_for_pytorch", "oneccl_bindings_for_pytorch", "hjson"):
    sys.modules[name] = types.ModuleType(name)
    sys.modules[name].__spec__ = types.SimpleNamespace(name=name)
# PyTorch and NumPy have dropped these names since.
elastic.log, elastic._get_socket_with_port, numpy.BUFSIZE = elastic.logger, None, 8192
os.environ |= {"DS_ACCELERATOR": "cpu", "LOCAL_SIZE": "1", "TORCH_FORCE_NO_WEIGHTS_ONLY_LOAD": "1"}

import deepspeed  # noqa: E402
from accelerate.state import AcceleratorState, DistributedType, PartialState  # noqa: E402

del sys.modules["intel_extension_for_pytorch"], sys.modules["oneccl_bindings_for_pytorch"]
deepspeed.get_accelerator()._communication_backend_name = "gloo"
set_up = AcceleratorState.__init__


def set_up_deepspeed(state, *arguments, **options):
    """Accelerate uses DeepSpeed only on GPUs."""
    set_up(state, *arguments, **options)
    if plugin := options.get("deepspeed_plugin"):
        deepspeed.init_distributed("gloo", auto_mpi_discovery=False)
        for shared in (state, PartialState()):
            vars(shared).update(distributed_type=DistributedType.DEEPSPEED, deepspeed_plugins=plugin)
        plugin.select(_from_accelerator_state=True)


AcceleratorState.__init__ = set_up_deepspeed
