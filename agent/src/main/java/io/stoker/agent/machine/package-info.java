/// The machine as the kernel's files describe it: PCI devices, RDMA ports, cores and memory.
@NullMarked
package io.stoker.agent.machine;

import org.jspecify.annotations.NullMarked;
