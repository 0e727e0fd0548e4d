package io.github.evctl;

import org.junit.runner.RunWith;
import org.junit.runners.Suite;

/** The tests that check.sh runs. They need a POSIX system and the variable EVCTL_BINARY. */
@RunWith(Suite.class)
@Suite.SuiteClasses({ValidatorTest.class, FaultTest.class, SerializerTest.class, PrivateFolderTest.class})
public class AllTests { }
