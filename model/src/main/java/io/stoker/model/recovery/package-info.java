/// How a job goes on after a failure, and what the alternatives would have cost.
@NullMarked
package io.stoker.model.recovery;

import org.jspecify.annotations.NullMarked;
