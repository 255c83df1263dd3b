/// The runs of workflows on the command line, and how options reach their steps.
@NullMarked
package io.stoker.cli.verb.workflow;

import org.jspecify.annotations.NullMarked;
