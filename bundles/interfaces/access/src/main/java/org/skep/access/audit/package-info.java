/** The audit log. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.access.audit;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
