/// The key `search` of a sweep: what its trials report, which of them stop, and which is the best.
@NullMarked
package io.stoker.model.search;

import org.jspecify.annotations.NullMarked;
