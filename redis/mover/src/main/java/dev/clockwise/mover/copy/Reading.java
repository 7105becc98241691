package dev.clockwise.mover.copy;

import static dev.clockwise.wire.reply.Words.listOf;
import static dev.clockwise.wire.reply.Words.numberOf;
import static dev.clockwise.wire.reply.Words.word;

import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What a key was at one moment. One script looks at the size and reads the value, so no key can grow big in between.
 *
 * @param type as {@code TYPE} reports it, or {@link #GROUPS}
 * @param expiry in milliseconds of the server's clock; negative for none
 * @param value the string, or the {@code DUMP}; empty for an absent or big key
 * @param elements what {@link Elements} needs, if the key was read by elements
 * @param big its size, if it is big
 */
@SuppressWarnings("ArrayRecordComponent") // readings are not compared as a whole
record Reading(
        Key key,
        String type,
        long expiry,
        byte[] value,
        @Nullable List<Value> elements,
        @Nullable BigKey big) {
    static final String STRING = "string";
    static final String STREAM = "stream";

    /** A stream that has consumer groups. */
    static final String GROUPS = "stream with groups";

    private static final int MICROS_PER_KEY = 2;
    private static final byte[] EMPTY = {};

    /**
     * Arguments: microseconds of work; 0 for no values, 1 for values, 2 for elements where they lose nothing; the most elements and the most bytes of a small key.
     *
     * <p>The reply has one item for each key, until the work is used up. A small string without expiry is only its value.
     * Any other key is {type, expiry, value}. A big key is {type, expiry, elements, bytes, special}.
     *
     * <p>Special is 1 for a stream that pieces cannot carry. It has pending entries without a consumer (XNACK). Or XINFO has
     * a field that we do not know and that is not 0, such as the counters of IDMP.
     *
     * <p>A call from Lua costs about a microsecond. So one MGET reads all strings, and expiries are skipped if the server has none.
     *
     * <p>Lua rounds the latest expiries up, and then they overflow. So they are cut to about 70 million years.
     */
    private static final byte[] SCRIPT = word("""
            -- clockwise:read
            local call, out = redis.call, {}
            local work, values, mostElements, mostBytes = 0 + ARGV[1], ARGV[2] ~= '0', 0 + ARGV[3], 0 + ARGV[4]
            local lengths = {hash = 'HLEN', set = 'SCARD', zset = 'ZCARD', list = 'LLEN', stream = 'XLEN'}
            local since7 = rawget(redis, 'REDIS_VERSION')
            local function special(key)
              local known = ' length radix-tree-keys radix-tree-nodes last-generated-id max-deleted-entry-id entries-added '
                .. 'recorded-first-entry-id groups first-entry last-entry idmp-duration idmp-maxsize '
              local info = call('XINFO', 'STREAM', key)
              for i = 1, #info, 2 do
                if info[i + 1] ~= 0 and not known:find(' ' .. info[i] .. ' ', 1, true) then return 1 end
              end
              for _, group in ipairs(call('XINFO', 'GROUPS', key)) do
                local pending = call('XPENDING', key, group[2])
                local unowned = pending[1]
                for _, consumer in ipairs(pending[4] or {}) do unowned = unowned - consumer[2] end
                if unowned > 0 then return 1 end
              end
              return 0
            end
            local fieldsExpire = true
            local function hash(key)
              local fields, names, expiries = call('HGETALL', key), {}, {}
              if fieldsExpire and #fields > 0 then
                for i = 1, #fields, 2 do names[#names + 1] = fields[i] end
                expiries = redis.pcall('HPEXPIRETIME', key, 'FIELDS', #names, unpack(names))
                if expiries.err and not expiries.err:find('nknown') then error(expiries) end
                if expiries.err then fieldsExpire, expiries = false, {} end
              end
              return {fields, expiries}
            end
            local function stream(key)
              local parts = {call('XINFO', 'STREAM', key), call('XRANGE', key, '-', '+')}
              for _, group in ipairs(call('XINFO', 'GROUPS', key)) do
                local name = group[2]
                parts[#parts + 1] = {group, call('XINFO', 'CONSUMERS', key, name), call('XPENDING', key, name, '-', '+', 2^30)}
              end
              return parts
            end
            local function elementsOf(key, kind)
              if kind == 'list' then return call('LRANGE', key, 0, -1) end
              if kind == 'set' then return call('SMEMBERS', key) end
              if kind == 'zset' then return call('ZRANGE', key, 0, -1, 'WITHSCORES') end
              if kind == 'hash' then return hash(key) end
              return kind:find('^stream') and special(key) == 0 and stream(key)
            end
            local keyspace = #KEYS > 16 and redis.pcall('INFO', 'keyspace')
            local noneExpires = type(keyspace) == 'string' and keyspace:find('db0:keys=%d+,expires=0,')
            local plain, places, count = {}, {}, 0
            for i, key in ipairs(KEYS) do
              local expiry = -1
              if not noneExpires then
                expiry, work = call(since7 and 'PEXPIRETIME' or 'PTTL', key), work - 1
                if expiry >= 0 and not since7 then
                  local now = call('TIME')
                  expiry = expiry + now[1] * 1000 + math.floor(now[2] / 1000)
                end
                if expiry > 2^62 then expiry = 2^61 end
              end
              local kind, elements, bytes, value = call('TYPE', key).ok, 0, 0, ''
              if kind == 'string' then
                bytes = call('STRLEN', key)
              elseif kind ~= 'none' then
                if lengths[kind] then elements = call(lengths[kind], key) end
                bytes = call('MEMORY', 'USAGE', key, 'SAMPLES', elements > mostElements and '200' or '0')
                if kind == 'stream' and #call('XINFO', 'GROUPS', key) > 0 then kind = 'stream with groups' end
                work = work - 4 - math.min(elements, mostElements) / 4
              end
              if kind ~= 'none' and (elements > mostElements or bytes > mostBytes) then
                out[i] = {kind, expiry, elements, bytes, kind:find('^stream') and special(key) or nil}
              else
                if values and kind == 'string' then
                  count, work = count + 1, work - bytes / 600
                  plain[count], places[count] = key, i
                elseif values and kind ~= 'none' then
                  value, work = ARGV[2] == '2' and elementsOf(key, kind), work - bytes / 200
                  if value then work = work - elements else value = call('DUMP', key) end
                end
                out[i] = kind == 'string' and expiry < 0 and value or {kind, expiry, value}
              end
              work = work - 2
              if work <= 0 then break end
            end
            for j, value in ipairs(count > 0 and call('MGET', unpack(plain)) or {}) do
              local i = places[j]
              if not value then out[i] = {'none', -2, ''} elseif out[i] == '' then out[i] = value else out[i][3] = value end
            end
            return out
            """.replaceAll("\n +", "\n"));

    /** Reads the first of the keys: as many as fit into the time, and at least one. */
    static CompletableFuture<List<Reading>> values(Server server, List<Key> keys, int micros) {
        return read(server, keys, micros, 1, BigKey.BYTES);
    }

    /** The same with the elements of collections in place of their {@code DUMP}. */
    static CompletableFuture<List<Reading>> elements(Server server, List<Key> keys, int micros) {
        return read(server, keys, micros, 2, BigKey.BYTES);
    }

    /** The same without values. */
    static CompletableFuture<List<Reading>> sizes(Server server, List<Key> keys, int micros) {
        return read(server, keys, micros, 0, BigKey.BYTES);
    }

    /** The size of a key. If it exists, it counts as big. */
    static CompletableFuture<Reading> size(Server server, Key key) {
        return read(server, List.of(key), 1, 0, -1).thenApply(one -> one.get(0));
    }

    private static CompletableFuture<List<Reading>> read(
            Server server, List<Key> keys, int micros, int values, int mostBytes) {
        return server.ask("EVAL", SCRIPT, keys.size(), keys, micros, values, BigKey.ELEMENTS, mostBytes)
                .thenApply(reply -> {
                    List<Reading> readings = new ArrayList<>(keys.size());
                    for (Value item : listOf(reply)) {
                        readings.add(of(keys.get(readings.size()), item));
                    }
                    return readings;
                });
    }

    private static Reading of(Key key, Value item) {
        if (item instanceof Value.Text text) {
            return new Reading(key, STRING, -1, text.bytes(), null, null);
        }
        List<Value> parts = listOf(item);
        String type = parts.get(0).toString();
        long expiry = numberOf(parts.get(1));
        if (parts.size() == 3) {
            return parts.get(2) instanceof Value.Text value
                    ? new Reading(key, type, expiry, value.bytes(), null, null)
                    : new Reading(key, type, expiry, EMPTY, listOf(parts.get(2)), null);
        }
        String plainType = type.equals(GROUPS) ? STREAM : type;
        boolean whole = !Pieces.canRead(plainType) || (parts.size() > 4 && numberOf(parts.get(4)) == 1);
        BigKey big = new BigKey(key.bytes(), plainType, numberOf(parts.get(2)), numberOf(parts.get(3)), whole);
        return new Reading(key, type, expiry, EMPTY, null, big);
    }

    /** At most so many keys can be read in a time. */
    static int keysIn(int micros) {
        return 1 + micros / MICROS_PER_KEY;
    }

    static List<Key> first(Collection<Key> keys, int most) {
        List<Key> first = new ArrayList<>(most);
        for (Iterator<Key> each = keys.iterator(); each.hasNext() && first.size() < most; ) {
            first.add(each.next());
        }
        return first;
    }

    boolean isAbsent() {
        return type.equals("none");
    }

    /** The elements of a big key, or the bytes of a big string. */
    long length() {
        return big == null ? 0 : type.equals(STRING) ? big.bytes() : big.elements();
    }
}
