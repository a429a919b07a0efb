package org.skep.command.support.feature;

import java.util.Optional;

/** Checks this node's Docker Engine for a condition that {@code info} reports. */
public interface EngineWarning {

    Optional<String> check() throws InterruptedException;
}
