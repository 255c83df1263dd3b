/// A job's `setup`: what identifies it, how it runs once, and the node's cache of its results.
@NullMarked
package io.stoker.agent.setup;

import org.jspecify.annotations.NullMarked;
