/// Runs the resume and suspend commands of node pools on the leader, and saves the logs of nodes
/// that leave.
@NullMarked
package io.stoker.server.pool;

import org.jspecify.annotations.NullMarked;
