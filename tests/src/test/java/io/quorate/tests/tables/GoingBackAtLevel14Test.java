package io.quorate.tests.tables;

import io.quorate.wal.log.VersionSupport;

/** Runs the scenarios of going back with an origin for each leader's epoch. */
class GoingBackAtLevel14Test extends GoingBackTest {
    @Override
    int level() {
        return VersionSupport.SAFE_DEFAULTS;
    }
}
