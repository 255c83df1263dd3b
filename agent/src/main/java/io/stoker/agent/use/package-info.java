/// Measures the load and energy of workers' GPUs, and sets their power limits.
@NullMarked
package io.stoker.agent.use;

import org.jspecify.annotations.NullMarked;
