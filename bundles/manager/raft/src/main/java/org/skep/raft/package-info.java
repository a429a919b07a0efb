/** Raft consensus between managers, offered as the {@code Proposer} service. This package holds the log repair tool. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.raft;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
