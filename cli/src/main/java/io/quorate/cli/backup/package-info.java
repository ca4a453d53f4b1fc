/**
 * Backs up and restores a whole cluster. A backup counts only once its manifest is written, and is never changed afterwards. All classes
 * block, are for one thread, and hold only a few objects of 8 MiB at a time. API: internal.
 */
package io.quorate.cli.backup;
