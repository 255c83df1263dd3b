/// What a controller process decides around the brain, as step functions. The live shell and the
/// fault trials both run them, and add only threads, clocks and wires.
@NullMarked
package io.stoker.control.replica;

import org.jspecify.annotations.NullMarked;
