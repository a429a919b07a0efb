package org.skep.api.swarm;

import java.time.Instant;
import java.util.Optional;

/**
 * The status of a volume's backups.
 *
 * @param schedule a cron expression; empty if the backups are not scheduled
 * @param nextDue the due time that the leader has not acted on yet
 * @param activeSince when the queued or running backup was queued
 * @param failure the error of the newest finished backup, if that backup failed
 */
public record BackupInfo(
        String volume,
        Optional<String> stack,
        String schedule,
        String timezone,
        Optional<Instant> nextDue,
        Optional<Instant> activeSince,
        Optional<Instant> lastSuccess,
        Optional<String> failure) {}
