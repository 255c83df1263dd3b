/// Who may do what: tokens, roles, and the rules that every request of a person or a program
/// passes.
///
/// [io.stoker.server.access.Tokens] says who asks. Each route has a `Permission` that says which
/// role a call needs, `CommandRules` which requests on which jobs and queues are granted, and
/// `GuardedViews` shows each caller what he may see. What no rule allows is refused.
///
/// Routes get only a `GuardedController`, so none can skip these checks.
@NullMarked
package io.stoker.server.access;

import org.jspecify.annotations.NullMarked;
