/// The API's values as cells of a table, which a command and a controller must write alike.
@NullMarked
package io.stoker.api.table;

import org.jspecify.annotations.NullMarked;
