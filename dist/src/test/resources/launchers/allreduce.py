# Adds up the ranks of a gang over TCP, meeting as PyTorch's env:// does: rank 0 listens at MASTER_ADDR:MASTER_PORT.
import os
import socket
import time

rank, size = int(os.environ["RANK"]), int(os.environ["WORLD_SIZE"])
place = (os.environ["MASTER_ADDR"], int(os.environ["MASTER_PORT"]))


def connect(until):
    while True:
        try:
            return socket.create_connection(place, 5)
        except OSError:
            if time.monotonic() > until:
                raise
            time.sleep(0.02)


if rank == 0:
    with socket.create_server(place) as server:
        others = [server.accept()[0] for _ in range(size - 1)]
    total = sum(int(other.recv(16)) for other in others)
    for other in others:
        other.sendall(b"%d" % total)
else:
    with connect(time.monotonic() + 20) as first:
        first.sendall(b"%d" % rank)
        total = int(first.recv(16))
print("rank %d of %d on %s, local %s: sum %d" % (rank, size, os.environ["STOKER_NODE"], os.environ["LOCAL_RANK"], total))
