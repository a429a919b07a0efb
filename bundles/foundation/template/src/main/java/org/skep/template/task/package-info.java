/** Templates in service specifications, which are expanded for each task. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.template.task;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
