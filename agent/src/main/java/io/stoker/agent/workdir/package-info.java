/// A worker's directory: its files, its output limit and how long it is kept.
@NullMarked
package io.stoker.agent.workdir;

import org.jspecify.annotations.NullMarked;
