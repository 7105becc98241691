package dev.clockwise.server.json;

import dev.clockwise.Node;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.io.SerializedString;
import tools.jackson.jr.ob.api.ReaderWriterProvider;
import tools.jackson.jr.ob.api.ValueReader;
import tools.jackson.jr.ob.api.ValueWriter;
import tools.jackson.jr.ob.impl.JSONReader;
import tools.jackson.jr.ob.impl.JSONWriter;

/** Extends Jackson jr with nodes, instants, raw values, {@link Inline} and {@link OmitIfNull}. */
final class ValueCodecs extends ReaderWriterProvider {

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Stream.of(type.getRecordComponents()).map(Field::of).toList();
        }
    };

    @Override
    public @Nullable ValueWriter findValueWriter(JSONWriter context, Class<?> type) {
        if (type == Node.class) {
            return new ScalarWriter<>(Node.class, (node, out) -> out.writeString(node.isNone() ? null : node.id()));
        }
        if (type == Instant.class) {
            return new ScalarWriter<>(Instant.class, (instant, out) -> out.writeString(instant.toString()));
        }
        if (type == Json.Raw.class) {
            return new ScalarWriter<>(Json.Raw.class, (raw, out) -> out.writeRawValue(raw.json()));
        }
        return type.isRecord() ? new RecordWriter(type) : null;
    }

    @Override
    public @Nullable ValueReader findValueReader(JSONReader context, Class<?> type) {
        if (type != Instant.class) {
            return null;
        }
        return new ValueReader(type) {
            @Override
            public @Nullable Object read(JSONReader reader, JsonParser parser) {
                String text = parser.getValueAsString();
                return text == null ? null : Instant.parse(text);
            }
        };
    }

    private record ScalarWriter<T>(Class<T> valueType, BiConsumer<T, JsonGenerator> writer) implements ValueWriter {
        @Override
        public void writeValue(JSONWriter context, JsonGenerator generator, Object value) {
            writer.accept(valueType.cast(value), generator);
        }
    }

    private record RecordWriter(Class<?> valueType) implements ValueWriter {
        @Override
        public void writeValue(JSONWriter context, JsonGenerator generator, Object record) {
            generator.writeStartObject();
            writeFields(context, generator, record);
            generator.writeEndObject();
        }

        private static void writeFields(JSONWriter context, JsonGenerator generator, Object record) {
            for (Field field : FIELDS.get(record.getClass())) {
                Object value = field.valueIn(record);
                if (field.inline) {
                    if (value != null) {
                        writeFields(context, generator, value);
                    }
                } else if (value != null || !field.omitIfNull) {
                    generator.writeName(field.name);
                    context.writeValue(value);
                }
            }
        }
    }

    private record Field(SerializedString name, MethodHandle accessor, boolean inline, boolean omitIfNull) {
        static Field of(RecordComponent component) {
            try {
                // Most records are private to their command.
                MethodHandle accessor = MethodHandles.privateLookupIn(
                                component.getDeclaringRecord(), MethodHandles.lookup())
                        .unreflect(component.getAccessor());
                return new Field(
                        new SerializedString(component.getName()),
                        accessor.asType(MethodType.genericMethodType(1)),
                        component.isAnnotationPresent(Inline.class),
                        component.isAnnotationPresent(OmitIfNull.class));
            } catch (IllegalAccessException e) {
                throw new IllegalStateException("cannot access " + component, e);
            }
        }

        @Nullable
        Object valueIn(Object record) {
            try {
                return accessor.invokeExact(record);
            } catch (RuntimeException | Error e) {
                throw e;
            } catch (Throwable e) {
                throw new IllegalStateException("cannot read " + name, e);
            }
        }
    }
}
