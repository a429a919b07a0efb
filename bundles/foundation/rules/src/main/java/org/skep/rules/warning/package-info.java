/** The warnings that the leader gives every client after a change of a service. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.rules.warning;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
