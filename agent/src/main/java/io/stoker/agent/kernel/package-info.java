/// The kernel's log as evidence about GPUs: [io.stoker.agent.kernel.KernelLog] follows it, and
/// [io.stoker.agent.kernel.Incidents] joins the driver's lines into incidents.
@NullMarked
package io.stoker.agent.kernel;

import org.jspecify.annotations.NullMarked;
