/**
 * The Raft algorithm, without threads, clocks, files or sockets. Time, messages and proposals go into
 * {@link org.skep.raft.core.Raft}, and {@link org.skep.raft.core.Ready} lists what to write, send and apply. Start with
 * {@code RaftMessage} and {@code Raft}, then read {@code Election}, {@code RaftFollower} and {@code Replication}.
 */
package org.skep.raft.core;
