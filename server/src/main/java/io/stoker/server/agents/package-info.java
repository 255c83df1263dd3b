/// The fleet of real agents: one gRPC stream each, with their heartbeats, logs and checkpoint
/// copies.
///
/// # AgentSession
///
/// A session is unregistered, registered or ended. Before `AgentProtocol` sees a registration, the
/// session checks its limits, the name in the certificate, the node's clock, and that the agent is
/// not a copy of a connected node. Once registered, it sends `Registered` before it joins the
/// endpoint's sessions, so no order comes first. The certificate is checked again for every
/// message. A heartbeat is answered only after a majority has confirmed the leader, and one that an
/// aggregator brings counts only with this session's seal and a new sequence number.
///
/// An order carries the term in which it was queued, not the term in which it is written. A
/// refusal, a malformed message or a broken stream ends the session, and later messages to the
/// agent are dropped. That does not make the node lost: its lease decides that, and the brain
/// repeats the open orders on the node's next stream.
@NullMarked
package io.stoker.server.agents;

import org.jspecify.annotations.NullMarked;
