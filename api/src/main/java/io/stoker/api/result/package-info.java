/// What jobs leave behind.
@NullMarked
package io.stoker.api.result;

import org.jspecify.annotations.NullMarked;
