/// Merges a change of settings into the state's resource.
@NullMarked
package io.stoker.control.settings;

import org.jspecify.annotations.NullMarked;
