/// `stoker usage`.
@NullMarked
package io.stoker.cli.verb.usage;

import org.jspecify.annotations.NullMarked;
