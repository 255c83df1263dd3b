/// The verbs that keep a cluster's settings in a file.
@NullMarked
package io.stoker.cli.verb.lab;

import org.jspecify.annotations.NullMarked;
