/// The replicated state and the evolvers that apply events to it. Fields and mutators are
/// package-private, so other packages can only read. The scheduler's indexes are the exception: the
/// planner changes them in transactions that it rolls back.
@NullMarked
package io.stoker.control.state;

import org.jspecify.annotations.NullMarked;
