/**
 * Converts Compose files of every format version to swarm object specs.
 *
 * <p>{@code ComposeReader} turns a {@link org.skep.compose.ProjectRequest} into a
 * {@link org.skep.compose.Project}. It reads files through {@link org.skep.compose.Sources} and has no side effects.
 * The result contains everything needed to deploy the project, and lists all errors and warnings in
 * {@link org.skep.compose.Project#problems}.
 */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.compose;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
