package dev.clockwise.cli.balance;

import dev.clockwise.Balance;
import dev.clockwise.KeyBalance;
import dev.clockwise.Placement;
import dev.clockwise.cli.keys.KeyBatch;
import dev.clockwise.cli.keys.KeyReader;

/** Counts keys by owner. Not thread-safe. */
final class OwnerCounter implements KeyReader.Counter<OwnerCounter> {

    private final Placement placement;
    private final KeyBalance balance;

    OwnerCounter(Placement placement) {
        this.placement = placement;
        this.balance = Balance.counting(placement);
    }

    KeyBalance balance() {
        return balance;
    }

    @Override
    public void acceptBatch(KeyBatch batch) {
        for (int i = 0; i < batch.count(); i++) {
            balance.add(batch.bytes(), batch.offset(i), batch.length(i));
        }
    }

    @Override
    public OwnerCounter emptyCopy() {
        return new OwnerCounter(placement);
    }

    @Override
    public void merge(OwnerCounter other) {
        balance.addAll(other.balance);
    }
}
