/// Keys for models: what they may call, and the tokens that calls use.
@NullMarked
package io.stoker.model.key;

import org.jspecify.annotations.NullMarked;
