package io.quorate.tests.tables;

import io.quorate.wal.log.VersionSupport;

/** Runs the scenarios of a recovery with an origin for each leader's epoch. */
class ForkedMessagesAtLevel14Test extends ForkedMessagesTest {
    @Override
    int level() {
        return VersionSupport.SAFE_DEFAULTS;
    }
}
