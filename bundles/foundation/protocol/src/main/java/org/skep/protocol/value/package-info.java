/**
 * Parsers for the values in specifications, shared by command-line flags and Compose files. Invalid input throws
 * {@link ValueException}.
 */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.protocol.value;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
