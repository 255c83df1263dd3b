/// What the brain knows of Kubernetes: capacity that others use, and which jobs can run there.
@NullMarked
package io.stoker.control.kubernetes;

import org.jspecify.annotations.NullMarked;
