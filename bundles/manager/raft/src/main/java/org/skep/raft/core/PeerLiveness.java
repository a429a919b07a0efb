package org.skep.raft.core;

/**
 * The liveness of a reachable peer. Liveness is measured in missed heartbeats, not elapsed time, so that a pause of
 * this process does not make peers appear unreachable.
 *
 * @param incarnation identifies the peer's process; a new value means that the peer has restarted and may have lost its
 *     earlier state
 * @param suspected whether the peer has missed half the number of heartbeats that would make the peer unreachable
 * @param rememberedPosition the furthest position of this manager's log that the peer has seen. If this manager's log
 *     is now shorter, this manager has lost entries.
 */
public record PeerLiveness(Object incarnation, boolean suspected, RaftLogPosition rememberedPosition) {}
