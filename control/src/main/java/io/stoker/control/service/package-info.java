/// What the leader does for services: `ServiceLoop` keeps replicas at the desired number and
/// revision, and `DrainLoop` delays a replica's stop until gateways have finished its requests.
@NullMarked
package io.stoker.control.service;

import org.jspecify.annotations.NullMarked;
