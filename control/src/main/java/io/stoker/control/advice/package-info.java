/// Why a job waits and what would start it. Each remedy is tried on a fork of the state.
@NullMarked
package io.stoker.control.advice;

import org.jspecify.annotations.NullMarked;
