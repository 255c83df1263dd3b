/// The Unix accounts that jobs run as: how a node finds them, and how its agent acts with their
/// rights.
@NullMarked
package io.stoker.agent.account;

import org.jspecify.annotations.NullMarked;
