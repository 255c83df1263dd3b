/// Batch inference through a service.
@NullMarked
package io.stoker.cli.verb.batch;

import org.jspecify.annotations.NullMarked;
