package org.skep.shell.commands.feature;

import java.util.Optional;

/** Checks this node's Docker Engine for a condition that {@code info} reports. */
public interface EngineWarning {

    Optional<String> check() throws InterruptedException;
}
