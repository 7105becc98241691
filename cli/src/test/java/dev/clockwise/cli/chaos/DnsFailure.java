package dev.clockwise.cli.chaos;

/** Makes every DNS query fail. */
record DnsFailure(NameServer.Failure failure) implements Fault {
    @Override
    public void inject(Testbed testbed) {
        testbed.nameServer.startFailing(failure);
    }

    @Override
    public void heal(Testbed testbed) {
        testbed.nameServer.stopFailing(failure);
    }

    @Override
    public String toString() {
        return "DNS failure with " + failure;
    }
}
