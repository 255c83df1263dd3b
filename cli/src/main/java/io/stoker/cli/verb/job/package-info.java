/// Verbs that submit, follow, explain and change jobs and schedules.
@NullMarked
package io.stoker.cli.verb.job;

import org.jspecify.annotations.NullMarked;
