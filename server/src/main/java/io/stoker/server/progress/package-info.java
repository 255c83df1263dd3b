/// What the steps that a job reports say about its pace and its end.
@NullMarked
package io.stoker.server.progress;

import org.jspecify.annotations.NullMarked;
