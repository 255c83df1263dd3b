/// JSON values without places, for what is sent and printed: [Json], its reader, and its writers
/// for JSON and YAML.
@NullMarked
package io.stoker.spec.json;

import org.jspecify.annotations.NullMarked;
