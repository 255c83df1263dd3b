/// Keeps the leader from stopping a job by ranks that are about to change.
@NullMarked
package io.stoker.control.rank;

import org.jspecify.annotations.NullMarked;
