/// What a job asks for that is no part of scheduling: ports, input, an idle limit, notifications.
@NullMarked
package io.stoker.model.interactive;

import org.jspecify.annotations.NullMarked;
