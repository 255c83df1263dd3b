/// Jobs, workflows and schedules in the HTTP API.
@NullMarked
package io.stoker.server.api.job;

import org.jspecify.annotations.NullMarked;
