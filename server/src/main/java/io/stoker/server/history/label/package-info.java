/// How the history stores usage by the labels of jobs.
@NullMarked
package io.stoker.server.history.label;

import org.jspecify.annotations.NullMarked;
