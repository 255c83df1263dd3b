/// Sends jobs' events to webhooks and to the operator's command, off the brain's thread.
@NullMarked
package io.stoker.server.notify;

import org.jspecify.annotations.NullMarked;
