/** The plug-in's resources, which backups also contain. */
package org.skep.backups.state;
