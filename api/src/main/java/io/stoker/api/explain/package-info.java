/// Why a job waits, when it will start, and what the scheduler decided.
@NullMarked
package io.stoker.api.explain;

import org.jspecify.annotations.NullMarked;
