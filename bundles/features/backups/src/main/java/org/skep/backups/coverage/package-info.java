/** Reports what the backups protect. */
package org.skep.backups.coverage;
