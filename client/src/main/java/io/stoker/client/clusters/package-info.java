/// Several clusters by name: the file that lists them, calls to all of them at once, and the choice
/// of the cluster where a job starts first.
@NullMarked
package io.stoker.client.clusters;

import org.jspecify.annotations.NullMarked;
