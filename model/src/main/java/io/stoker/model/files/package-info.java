/// What a job says about the files that it starts with.
@NullMarked
package io.stoker.model.files;

import org.jspecify.annotations.NullMarked;
