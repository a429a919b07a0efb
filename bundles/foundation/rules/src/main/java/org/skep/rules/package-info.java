/** The rules for services, tasks, nodes and networks that managers, commands and features share. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.rules;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
