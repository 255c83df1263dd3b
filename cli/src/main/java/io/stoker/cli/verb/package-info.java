/// What the client verbs share. They reach a controller through its HTTP API alone.
@NullMarked
package io.stoker.cli.verb;

import org.jspecify.annotations.NullMarked;
