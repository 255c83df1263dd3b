/// What Prometheus and Grafana need from a process: an agent's metrics port, and both servers
/// beside the demo.
@NullMarked
package io.stoker.dist.monitoring;

import org.jspecify.annotations.NullMarked;
