/// What the reconciler remembers of a gang: its phase, its pods and their places, and what earlier
/// plans have shown. Nothing here is stored, proposes a command or makes a call.
@NullMarked
package io.stoker.kubernetes.gang;

import org.jspecify.annotations.NullMarked;
