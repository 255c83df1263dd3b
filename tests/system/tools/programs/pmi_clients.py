"""Calls the node's own client libraries, for what the MPI libraries here do not ask. Argument: pmix or pmi2."""

import ctypes
import struct
import sys
from ctypes import byref, c_int, c_size_t, create_string_buffer


def fences_of_subsets() -> None:
    """Even ranks and odd ranks meet a different number of times."""
    pmix = ctypes.CDLL("libpmix.so.2")
    own = create_string_buffer(260)
    assert pmix.PMIx_Init(own, None, c_size_t(0)) == 0
    namespace, rank = struct.unpack("256sI", own.raw)
    members = struct.pack("256sI256sI", namespace, rank % 2, namespace, rank % 2 + 2)
    for _ in range(1 + rank % 2):
        assert pmix.PMIx_Fence(members, c_size_t(2), None, c_size_t(0)) == 0
    assert pmix.PMIx_Finalize(None, c_size_t(0)) == 0


def slurms_pmi2() -> None:
    pmi = ctypes.CDLL("libpmi2.so.0")
    size, rank, other = c_int(), c_int(), c_int()
    value, right = create_string_buffer(1024), create_string_buffer(1024)
    assert pmi.PMI2_Init(byref(other), byref(size), byref(rank), byref(other)) == 0
    after = (rank.value + 1) % size.value
    assert pmi.PMI2_KVS_Put(b"k%d" % rank.value, b"a b=%d" % rank.value) == 0 and pmi.PMI2_KVS_Fence() == 0
    assert pmi.PMI2_KVS_Get(None, -1, b"k%d" % after, value, 1024, byref(other)) == 0
    assert value.value == b"a b=%d" % after
    pmi.PMI2_Info_GetJobAttr(b"PMI_process_mapping", value, 1024, byref(other))
    assert value.value == b"(vector,(0,2,2))"
    if rank.value % 2:
        pmi.PMI2_Info_PutNodeAttr(b"last", b"%d" % rank.value)
    pmi.PMI2_Info_GetNodeAttr(b"last", value, 1024, byref(other), 1)
    assert int(value.value) == rank.value | 1
    assert pmi.PMIX_Ring(b"%d" % rank.value, byref(other), byref(size), value, right, 1024) == 0
    assert int(right.value) == after
    assert pmi.PMI2_Finalize() == 0


{"pmix": fences_of_subsets, "pmi2": slurms_pmi2}[sys.argv[1]]()
