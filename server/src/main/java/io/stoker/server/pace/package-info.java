/// Keeps long lists, and requests whose caller has gone, from delaying others.
@NullMarked
package io.stoker.server.pace;

import org.jspecify.annotations.NullMarked;
