/// The entry point. Launchers and users name it, so it keeps this package.
@NullMarked
package io.stoker.cli;

import org.jspecify.annotations.NullMarked;
