/// Runs the resume and suspend commands of node pools on the leader.
@NullMarked
package io.stoker.server.pool;

import org.jspecify.annotations.NullMarked;
