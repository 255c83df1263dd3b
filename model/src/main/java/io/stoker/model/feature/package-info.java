/// What a job asks for beyond resources, and what its nodes must be able to do for that.
@NullMarked
package io.stoker.model.feature;

import org.jspecify.annotations.NullMarked;
