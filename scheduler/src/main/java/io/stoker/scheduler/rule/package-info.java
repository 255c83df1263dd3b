/// Who may run where. Each `Rule` is one class and one line in `Rules`, which the planner, the
/// commit and the explanations all ask. `RuleView` applies the answer to the free index, so that a
/// search finds only places that the rules allow.
@NullMarked
package io.stoker.scheduler.rule;

import org.jspecify.annotations.NullMarked;
