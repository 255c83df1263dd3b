/// What a job asks of its agents for interactive work.
@NullMarked
package io.stoker.model.interactive;

import org.jspecify.annotations.NullMarked;
