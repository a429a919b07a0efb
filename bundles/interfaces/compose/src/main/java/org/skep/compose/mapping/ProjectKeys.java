package org.skep.compose.mapping;

import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.MergeRule;
import org.skep.compose.schema.NamedMapParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;

/** The top-level keys of a Compose file. This table is the root of the schema. */
public final class ProjectKeys {

    // "name" and "include" are ignored in this table, because the loader has already processed them.
    static final KeyTable<ProjectDraft> KEYS = KeyTable.<ProjectDraft>of(
            SchemaKey.ignored("version", "Ignored. Every key is accepted in every file."),
            SchemaKey.ignored("name", "Project or stack name, unless the command or `COMPOSE_PROJECT_NAME` sets one."),
            SchemaKey.ignored(
                    "include",
                    "Other Compose files to include, each with its own directory and `.env`. The including file takes precedence."),
            SchemaKey.unsupported("models", "services can run only images"),
            SchemaKey.group(
                    "x-skep",
                    KeyTable.<ProjectDraft>of(
                            SchemaKey.of(
                                    "rollback-on-failure",
                                    ScalarParser.BOOLEAN,
                                    ProjectDraft::rollbackOnFailure,
                                    "Whether `stack deploy` returns the whole stack to its previous revision after a failure.")),
                    ""),
            SchemaKey.of("networks", TopLevelResourceKeys.NETWORKS, ProjectDraft::networks, "Networks."),
            SchemaKey.of("volumes", TopLevelResourceKeys.VOLUMES, ProjectDraft::volumes, "Volumes."),
            SchemaKey.of("secrets", TopLevelResourceKeys.SECRETS, ProjectDraft::secrets, "Secrets."),
            SchemaKey.of("configs", TopLevelResourceKeys.CONFIGS, ProjectDraft::configs, "Configs."),
            SchemaKey.withPath(
                    "jobs",
                    new NamedMapParser<>(ServiceEntry.JOB_PARSER),
                    ProjectDraft::jobs,
                    "On-demand and scheduled jobs. A job has the keys of a service, and `triggers`."),
            SchemaKey.withPath(
                    "services", new NamedMapParser<>(ServiceEntry.PARSER), ProjectDraft::services, "Services."));

    /** Merges whole files. */
    public static final MergeRule FILE_MERGE_RULE = KEYS;

    /** Merges two definitions of a service, for {@code extends}. */
    public static final MergeRule SERVICE_MERGE_RULE = ServiceEntry.PARSER;

    private ProjectKeys() {}
}
