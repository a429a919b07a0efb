/** Validates specifications without reading the cluster state. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.control.server.validation;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
