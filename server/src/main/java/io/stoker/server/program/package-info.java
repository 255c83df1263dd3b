/// What the operators' programs that a controller runs have in common.
@NullMarked
package io.stoker.server.program;

import org.jspecify.annotations.NullMarked;
