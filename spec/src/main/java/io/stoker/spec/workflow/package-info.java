/// Reads the file of a workflow. Each step is read as a job's or a service's file.
@NullMarked
package io.stoker.spec.workflow;

import org.jspecify.annotations.NullMarked;
