/// Verbs for an installation: host checks, benchmarks, packaging and start-up caches.
@NullMarked
package io.stoker.dist.verb.tool;

import org.jspecify.annotations.NullMarked;
