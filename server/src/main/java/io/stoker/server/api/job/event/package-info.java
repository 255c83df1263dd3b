/// The texts of the events of pods and of replaced workers.
@NullMarked
package io.stoker.server.api.job.event;

import org.jspecify.annotations.NullMarked;
