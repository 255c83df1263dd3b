/// The dashboard in a real browser, against a real process.
@NullMarked
package io.stoker.dist.dashboard;

import org.jspecify.annotations.NullMarked;
