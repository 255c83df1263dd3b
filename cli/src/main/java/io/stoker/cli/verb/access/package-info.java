/// Verbs for tokens and for signing in to the dashboard.
@NullMarked
package io.stoker.cli.verb.access;

import org.jspecify.annotations.NullMarked;
