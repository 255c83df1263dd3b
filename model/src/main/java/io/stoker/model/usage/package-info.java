/// What the cluster state keeps of the tokens that calls of models use.
@NullMarked
package io.stoker.model.usage;

import org.jspecify.annotations.NullMarked;
