/// Verbs that start controllers and agents, or work on their data directories.
@NullMarked
package io.stoker.dist.verb.admin;

import org.jspecify.annotations.NullMarked;
