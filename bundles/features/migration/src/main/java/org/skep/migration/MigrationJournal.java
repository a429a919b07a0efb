package org.skep.migration;

import static org.skep.migration.EngineJson.labels;
import static org.skep.migration.EngineJson.list;
import static org.skep.migration.EngineJson.text;

import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.control.MigrationObjects;
import org.skep.template.Json;

/**
 * Everything that is needed to continue or undo a migration. The journal has no secret's data.
 *
 * @param copies the secrets and configs that the migration created in Skep, such as {@code secret db_password}
 * @param stoppedAt when the migration or the rollback began to stop tasks
 */
record MigrationJournal(MigrationPhase phase, Set<String> copies, MigrationPlan plan, Instant stoppedAt) {
    static final MigrationJournal EMPTY =
            new MigrationJournal(MigrationPhase.PREPARED, Set.of(), MigrationPlan.EMPTY, Instant.EPOCH);

    MigrationJournal in(MigrationPhase next) {
        return new MigrationJournal(next, copies, plan, stoppedAt);
    }

    MigrationJournal withCopies(Set<String> newCopies) {
        return new MigrationJournal(phase, Set.copyOf(newCopies), plan, stoppedAt);
    }

    MigrationJournal withPlan(MigrationPlan newPlan) {
        return new MigrationJournal(phase, copies, newPlan, stoppedAt);
    }

    MigrationJournal withStopTime(Instant time) {
        return new MigrationJournal(phase, copies, plan, time);
    }

    byte[] toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("Phase", phase.label());
        json.put("Copies", new TreeSet<>(copies));
        json.put("StoppedAt", stoppedAt.toString());
        json.put("SkepNodeIDs", plan.skepNodeIds());
        json.put(
                "Homes",
                plan.homes().entrySet().stream()
                        .map(home -> Map.of("Service", home.getKey(), "Nodes", home.getValue()))
                        .toList());
        json.put("SwarmMode", plan.source().json().value());
        json.put(
                "SkepObjects", Base64.getEncoder().encodeToString(plan.objects().toByteArray()));
        return Json.compact(json).getBytes(StandardCharsets.UTF_8);
    }

    static MigrationJournal fromJson(byte[] content) throws InvalidProtocolBufferException {
        JsonValue json = JsonReader.read(content);
        Map<String, List<String>> homes = new TreeMap<>();
        for (JsonValue home : list(json, "Homes")) {
            homes.put(
                    text(home, "Service"),
                    list(home, "Nodes").stream().map(JsonValue::text).toList());
        }
        return new MigrationJournal(
                MigrationPhase.valueOf(text(json, "Phase").toUpperCase(Locale.ROOT)),
                list(json, "Copies").stream().map(JsonValue::text).collect(Collectors.toSet()),
                new MigrationPlan(
                        new SwarmModeState(json.get("SwarmMode").orElseThrow()),
                        labels(json, "SkepNodeIDs"),
                        homes,
                        MigrationObjects.parseFrom(Base64.getDecoder().decode(text(json, "SkepObjects")))),
                Instant.parse(text(json, "StoppedAt")));
    }
}
