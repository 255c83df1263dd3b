/// Runs a fork of the state ahead to estimate when jobs start.
@NullMarked
package io.stoker.control.forecast;

import org.jspecify.annotations.NullMarked;
