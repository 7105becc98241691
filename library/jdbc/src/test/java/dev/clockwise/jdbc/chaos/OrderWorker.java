package dev.clockwise.jdbc.chaos;

import static dev.clockwise.jdbc.chaos.OrderChange.ABSENT;

import dev.clockwise.jdbc.TransactionWork;
import dev.clockwise.jdbc.chaos.ShardClient.Access;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * One application thread. It shares the users with all others, but only it changes its orders, so it knows what each
 * statement must find. It abandons an order after a change whose outcome is unknown. That order's final revision then
 * tells the {@link Ledger} whether the change was committed.
 */
final class OrderWorker {
    private static final long IDS_PER_WORKER = 1_000_000_000;
    private static final int MAX_OPEN_ORDERS = 40;
    private static final String SELECT_ORDERS = "SELECT o.id, o.revision FROM users u"
            + " LEFT JOIN orders o ON o.user_id = u.id AND o.id BETWEEN ? AND ? WHERE u.id = ?";

    private final ShardClient client;
    private final Journal journal;
    private final Random random;
    private final long firstOrderId;
    private long nextOrderId;

    /** The last acknowledged change of each order that exists and is not abandoned. */
    private final List<OrderChange> openOrders = new ArrayList<>();

    private final Set<Long> abandonedOrderIds = new HashSet<>();

    /** Takes a positive number that no other worker of the run has. */
    OrderWorker(int number, ShardClient client, Journal journal, Random random) {
        this.client = client;
        this.journal = journal;
        this.random = random;
        firstOrderId = number * IDS_PER_WORKER;
        nextOrderId = firstOrderId;
    }

    void runTransaction() {
        Access access = pick(List.of(Access.values()));
        try {
            if (random.nextInt(4) == 0) {
                read(access, pickUser());
            } else {
                write(access, nextChange(access));
            }
        } catch (SQLException e) {
            journal.writeFailure(e);
            ChildContext.sleep(10);
        }
    }

    private void read(Access access, long userId) throws SQLException {
        List<long[]> rows = client.run(
                access,
                userId,
                connection -> Tables.select(connection, SELECT_ORDERS, firstOrderId, nextOrderId, userId));
        if (rows.isEmpty()) {
            throw new AssertionError(access + " did not find user " + userId);
        }
        Map<Long, Long> found = new TreeMap<>();
        for (long[] row : rows) {
            if (row[0] != 0 && !abandonedOrderIds.contains(row[0])) {
                found.put(row[0], row[1]);
            }
        }
        Map<Long, Long> acknowledged = new TreeMap<>();
        for (OrderChange order : openOrders) {
            if (order.userId() == userId) {
                acknowledged.put(order.orderId(), order.to());
            }
        }
        if (!found.equals(acknowledged)) {
            throw new AssertionError(
                    access + " found the order revisions " + found + " of user " + userId + ", not " + acknowledged);
        }
        journal.write(Event.Type.READ, userId);
    }

    private OrderChange nextChange(Access access) {
        long amount = access == Access.AUTO_COMMIT ? 0 : 1 + random.nextInt(1_000_000);
        if (random.nextInt(MAX_OPEN_ORDERS) >= openOrders.size()) {
            return new OrderChange(nextOrderId++, pickUser(), ABSENT, 0, amount);
        }
        OrderChange last = pick(openOrders);
        long to = random.nextBoolean() ? ABSENT : last.to() + 1;
        return new OrderChange(last.orderId(), last.userId(), last.to(), to, amount);
    }

    private void write(Access access, OrderChange change) throws SQLException {
        Attempt attempt = new Attempt(change, access != Access.AUTO_COMMIT && random.nextInt(20) == 0);
        journal.write(Event.Type.ATTEMPTED, change.format());
        try {
            client.run(access, change.userId(), attempt);
        } catch (SQLException e) {
            boolean isRolledBack = !attempt.started || Failures.isConflict(e);
            if (isRolledBack || (access != Access.AUTO_COMMIT && !attempt.completed)) {
                journal.write(Event.Type.FAILED, change.format());
            }
            // Also if it has failed: READ UNCOMMITTED may see the change until the server has rolled it back.
            if (!isRolledBack) {
                forget(change);
                abandonedOrderIds.add(change.orderId());
            }
            if (e instanceof RequestedRollback) {
                return;
            }
            throw e;
        }
        journal.write(Event.Type.ACKNOWLEDGED, change.format());
        forget(change);
        if (change.to() != ABSENT) {
            openOrders.add(change);
        }
    }

    private void forget(OrderChange change) {
        openOrders.removeIf(order -> order.orderId() == change.orderId());
    }

    private long pickUser() {
        return pick(random.nextInt(3) == 0 ? Tables.USER_IDS : Tables.HOT_USER_IDS);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Applies a change, and records how far it got. */
    private final class Attempt implements TransactionWork<OrderChange> {
        private final OrderChange change;
        private final boolean rollsBack;
        private boolean started;
        private boolean completed;

        Attempt(OrderChange change, boolean rollsBack) {
            this.change = change;
            this.rollsBack = rollsBack;
        }

        @Override
        public OrderChange run(Connection connection) throws SQLException {
            if (started) {
                throw new AssertionError("the work was repeated: " + change);
            }
            started = true;
            Tables.apply(connection, change);
            if (random.nextInt(10) == 0) {
                ChildContext.sleep(random.nextInt(20)); // lets handovers and faults meet an open transaction
            }
            if (rollsBack) {
                throw new RequestedRollback();
            }
            completed = true;
            return change;
        }
    }

    private static final class RequestedRollback extends SQLException {
        private static final long serialVersionUID = 1;
    }
}
