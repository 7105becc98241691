package dev.clockwise.router.internal.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.internal.script.ScriptCache.Holder;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RequestReader;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScriptCacheTest {
    private static final int BODY_BYTES = 8_000;
    private static final int FLOOD_SCRIPTS = 2_000;

    private final ScriptCache cache = new ScriptCache();
    private int lastId;

    private Holder connect() {
        return cache.newHolder(++lastId);
    }

    private Script addNew(Holder holder, boolean loaded) {
        String body = "return " + ++lastId + " ".repeat(BODY_BYTES);
        return holder.add(new Script(RespConversions.toArgument(body)), loaded);
    }

    private static @Nullable Script find(String argument, Function<Request, @Nullable Script> lookup) {
        Request request =
                RequestReader.encodeRequest(ByteBufAllocator.DEFAULT, RespConversions.command("EVAL", argument));
        try {
            return lookup.apply(request);
        } finally {
            request.release();
        }
    }

    private boolean has(Script script) {
        Holder holder = connect();
        Script found = find(script.sha(), request -> holder.findBySha(request, 1));
        holder.close();
        return found != null;
    }

    @ParameterizedTest
    @CsvSource({"1, false", "50, false", "50, true"})
    void aFloodStaysWithinTheLimitsAndSparesAnotherConnectionsUnusedScripts(int connections, boolean loaded) {
        Holder application = connect();
        List<Script> unused =
                IntStream.range(0, 10).mapToObj(i -> addNew(application, false)).toList();
        List<Holder> flooders =
                IntStream.range(0, connections).mapToObj(i -> connect()).toList();

        List<Script> flood = new ArrayList<>();
        for (int i = 0; i < FLOOD_SCRIPTS; i++) {
            flood.add(addNew(flooders.get(i % connections), loaded));
        }

        assertThat(unused).allMatch(this::has);
        assertThat(flood.stream().filter(this::has).count() * BODY_BYTES)
                .isLessThan(ScriptCache.MAX_HELD_BYTES + ScriptCache.MAX_RELEASED_BYTES);
    }

    @Test
    void smallOneOffsOfManyConnectionsSpareTheLargeScriptsOfAnother() {
        Holder application = connect();
        List<Script> unused =
                IntStream.range(0, 20).mapToObj(i -> addNew(application, false)).toList();
        List<Holder> pool = IntStream.range(0, 200).mapToObj(i -> connect()).toList();

        for (int i = 0; i < 40_000; i++) {
            pool.get(i % pool.size()).add(new Script(RespConversions.toArgument("return " + i)), false);
        }

        assertThat(unused).allMatch(this::has);
    }

    @Test
    void aFloodSparesTheFirstAndLatestScriptsOfItsOwnConnection() {
        Holder holder = connect();
        List<Script> scripts = IntStream.range(0, FLOOD_SCRIPTS)
                .mapToObj(i -> addNew(holder, false))
                .toList();

        int kept = ScriptCache.MAX_HELD_PER_CONNECTION / 2;
        assertThat(has(scripts.get(kept))).isFalse();
        assertThat(scripts.subList(0, kept)).allMatch(this::has);
        assertThat(scripts.subList(FLOOD_SCRIPTS - kept, FLOOD_SCRIPTS)).allMatch(this::has);
    }

    @Test
    void oneOffsOfClosedConnectionsAreEvictedBeforeLoadedAndCalledScripts() {
        Holder closed = connect();
        Script oneOff = addNew(closed, false);
        Script loaded = addNew(closed, true);
        Script called = addNew(closed, false);
        closed.close();
        assertThat(has(called)).isTrue();

        for (int i = 0; i < FLOOD_SCRIPTS; i++) {
            Holder brief = connect();
            addNew(brief, false);
            brief.close();
        }

        assertThat(List.of(loaded, called)).allMatch(this::has);
        assertThat(has(oneOff)).isFalse();
        assertThat(cache.loadedBodies(10)).containsExactly(loaded.body());
    }

    @Test
    void aScriptIsInUseOnlyWhileAConnectionHoldsIt() {
        Holder open = connect();
        Holder closed = connect();
        List<Script> scripts = List.of(addNew(open, true), addNew(closed, true), addNew(open, false));
        scripts.forEach(Script::markAccepted);
        closed.close();
        long later = System.currentTimeMillis() + 1_000_000;

        Map<Script, Long> lastUse = new HashMap<>();
        cache.forEachAccepted(later, lastUse::put);

        assertThat(lastUse).containsEntry(scripts.get(0), later).containsEntry(scripts.get(2), 0L);
        assertThat(lastUse.get(scripts.get(1))).isStrictlyBetween(0L, later);
    }

    @Test
    void aBodyMatchesOnlyIfEveryByteIsEqual() {
        Holder holder = connect();
        Script script = addNew(holder, false);
        String body = new String(script.body(), StandardCharsets.UTF_8);
        String similar = body.substring(0, BODY_BYTES / 2) + ";" + body.substring(BODY_BYTES / 2 + 1);

        assertThat(find(body, request -> holder.findByBody(request, 1))).isSameAs(script);
        assertThat(find(similar, request -> holder.findByBody(request, 1))).isNull();
    }

    @Test
    void anOversizedScriptIsNotKeptAndEvictsNothing() {
        Holder holder = connect();
        Script script = addNew(holder, false);

        assertThat(has(holder.add(new Script(new byte[ScriptCache.MAX_RELEASED_BYTES]), true)))
                .isFalse();
        assertThat(has(script)).isTrue();
    }
}
