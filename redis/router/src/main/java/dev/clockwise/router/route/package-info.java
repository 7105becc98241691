/**
 * Who serves a key now. The {@code Planner} turns a request into a {@code Plan}: a part for each node, and how the replies
 * join. A key that one {@code KeyPolicy} affects gets a {@code Route} from it. {@code FailoverPolicy} is the policy for nodes that are
 * down, and {@code Holds} that for moves. A new kind of exception is a new policy, put in place by {@code redis.RedisRouter}.
 */
@NullMarked
package dev.clockwise.router.route;

import org.jspecify.annotations.NullMarked;
