/// Files that reach a worker before its start, and those that are fetched from it.
@NullMarked
package io.stoker.agent.files;

import org.jspecify.annotations.NullMarked;
