/// Jobs: their specification, status, logs and the actions on them.
@NullMarked
package io.stoker.api.job;

import org.jspecify.annotations.NullMarked;
