package org.skep.raft.core;

/**
 * The term and vote, which must be stored durably.
 *
 * @param term the current term
 * @param candidate the node ID voted for in that term; empty if none
 */
public record Vote(long term, String candidate) {}
