/// Processes and signals as Linux offers them.
@NullMarked
package io.stoker.agent.os;

import org.jspecify.annotations.NullMarked;
