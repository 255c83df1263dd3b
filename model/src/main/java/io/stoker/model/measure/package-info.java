/// What agents measure of the GPUs that workers hold.
@NullMarked
package io.stoker.model.measure;

import org.jspecify.annotations.NullMarked;
