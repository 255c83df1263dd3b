/// What an agent decides, as a step function, and the words it does so in. No thread, clock, socket
/// or process: the shell around it has those.
///
/// # AgentCore
///
/// The link to the controller is `DOWN`, `ASKED` (the registration is sent) or `REGISTERED`. A
/// refusal, a broken stream, or a registration or heartbeats without an answer lead back to `DOWN`
/// and to a new attempt, usually after a pause. Losing the link stops no worker; the end of the
/// lease does. Each step first checks the lease, then takes its input, then does what is due, so a
/// late answer cannot hide that the lease ran out. The shell must step the core again by
/// `wakeAt()`.
///
/// A lease counts from when the agent sent its registration or heartbeat, not from the answer. The
/// `Fence` drops messages of an older leader, and the newest term is stored for the next agent.
/// Reports are numbered, and sent again until they are acknowledged. A registration also names the
/// ended workers whose reports are open, so that they do not count as lost. After `PrepareStop`,
/// the core ignores starts and sends no heartbeats, because the leader takes a heartbeat as the
/// stop's end.
@NullMarked
package io.stoker.agent.core;

import org.jspecify.annotations.NullMarked;
