/// Text at the edges: one way to read it, however it was saved, and one way to keep it from
/// becoming a formula.
@NullMarked
package io.stoker.spec.text;

import org.jspecify.annotations.NullMarked;
