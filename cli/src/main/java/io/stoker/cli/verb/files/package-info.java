/// Sends a job's folder before its submission, and fetches its results.
@NullMarked
package io.stoker.cli.verb.files;

import org.jspecify.annotations.NullMarked;
