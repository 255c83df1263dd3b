package io.stoker.simulator.edge.checkpoint;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.FieldSerializer;
import com.esotericsoftware.kryo.util.DefaultInstantiatorStrategy;
import com.esotericsoftware.kryo.util.MapReferenceResolver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.objenesis.strategy.StdInstantiatorStrategy;

/// Kryo for a brain, its indexes and its gangs, which point at each other in circles and long
/// chains. Each serves once, for one object and all that it reaches.
///
/// An object that can change is written empty where it is met; its fields follow when those of the
/// objects met before it are done. So nothing recurses far, and every circle closes.
final class ObjectGraph extends Kryo {

    private final ArrayDeque<Object> open = new ArrayDeque<>();
    private final List<Runnable> last = new ArrayList<>();

    /// @param given objects that are not written: whoever reads has them too, in the same order
    ObjectGraph(List<Object> given) {
        this(given, () -> false);
    }

    /// @param interrupted ends a write with a [CancellationException], which Kryo may wrap
    ObjectGraph(List<Object> given, BooleanSupplier interrupted) {
        super(new Numbers(interrupted));
        given.forEach(getReferenceResolver()::addWrittenObject);
        setRegistrationRequired(false);
        setAutoReset(false);
        setOptimizedGenerics(false);
        setInstantiatorStrategy(new DefaultInstantiatorStrategy(new StdInstantiatorStrategy()));
    }

    /// {@return all objects that were met, what was given first}
    ///
    /// @throws KryoException when there is something that no file can hold; the message says where
    List<Object> write(Object root, Output out) {
        writeClassAndObject(out, root);
        eachField((field, owner) -> field.write(out, owner));
        out.flush();
        return ((Numbers) getReferenceResolver()).met;
    }

    /// {@return what another graph wrote that was given the same}
    Object read(Input in) {
        Object root = readClassAndObject(in);
        eachField((field, owner) -> field.read(in, owner));
        last.forEach(Runnable::run);
        return root;
    }

    private void eachField(BiConsumer<FieldSerializer.CachedField, Object> task) {
        while (!open.isEmpty()) {
            Object next = open.remove();
            for (var field : ((FieldSerializer<?>) getSerializer(next.getClass())).getFields()) {
                task.accept(field, next);
            }
        }
    }

    @Override
    @SuppressWarnings("rawtypes")
    public Serializer getDefaultSerializer(Class type) {
        boolean collects =
                (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type))
                        && type != ArrayList.class
                        && type != ArrayDeque.class;
        // Kryo would put a collection of another class into a field, and the JVM would not notice.
        boolean exact = type.getName().startsWith("java.") && !type.isMemberClass();
        if (isClosure(type) || collects && exact && !type.isInstance(empty(type, null))) {
            throw new KryoException("no file can hold " + type.getName());
        } else if (collects) {
            return new Elements();
        }
        boolean changes =
                type.getName().startsWith("io.stoker.")
                        && !type.isRecord()
                        && !Enum.class.isAssignableFrom(type);
        return changes ? new FieldsLater(type) : super.getDefaultSerializer(type);
    }

    /// Numbers objects in the order in which they are met.
    private static final class Numbers extends MapReferenceResolver {
        private final List<Object> met = readObjects;
        private final BooleanSupplier interrupted;

        Numbers(BooleanSupplier interrupted) {
            this.interrupted = interrupted;
        }

        @Override
        public int addWrittenObject(Object object) {
            if (interrupted.getAsBoolean()) {
                throw new CancellationException();
            }
            writtenObjects.put(object, met.size());
            met.add(object);
            return met.size() - 1;
        }

        @Override
        @SuppressWarnings("rawtypes")
        public Object getReadObject(Class type, int id) {
            return Objects.requireNonNull(met.get(id), "a value that is a part of itself");
        }
    }

    private final class FieldsLater extends FieldSerializer<Object> {
        FieldsLater(Class<?> type) {
            super(ObjectGraph.this, type);
            getFieldSerializerConfig().setIgnoreSyntheticFields(false);
            updateFields();
        }

        @Override
        public void write(Kryo kryo, Output out, Object object) {
            open.add(object);
        }

        @Override
        public Object read(Kryo kryo, Input in, Class<?> type) {
            Object empty = newInstance(type);
            reference(empty);
            open.add(empty);
            return empty;
        }
    }

    private static Object empty(Class<?> type, @Nullable Comparator<Object> order) {
        if (List.class.isAssignableFrom(type)) {
            return List.of();
        } else if (Map.class.isAssignableFrom(type)) {
            boolean sorted = SortedMap.class.isAssignableFrom(type);
            return sorted ? new TreeMap<>(order) : new LinkedHashMap<>();
        } else if (type == PriorityQueue.class) {
            return new PriorityQueue<>(order);
        }
        return SortedSet.class.isAssignableFrom(type)
                ? new TreeSet<>(order)
                : new LinkedHashSet<>();
    }

    /// Lists that nobody changes, and collections that compare what they hold: they get it when all
    /// objects are whole.
    private final class Elements extends Serializer<Object> {
        @Override
        public void write(Kryo kryo, Output out, Object object) {
            writeClassAndObject(
                    out,
                    switch (object) {
                        case SortedSet<?> set -> set.comparator();
                        case SortedMap<?, ?> map -> map.comparator();
                        case PriorityQueue<?> queue -> queue.comparator();
                        default -> null;
                    });
            if (object instanceof Map<?, ?> map) {
                writeAll(out, map.keySet());
                writeAll(out, map.values());
            } else {
                writeAll(out, (Collection<?>) object);
            }
        }

        private void writeAll(Output out, Collection<?> elements) {
            out.writeVarInt(elements.size(), true);
            elements.forEach(each -> writeClassAndObject(out, each));
        }

        private List<Object> readAll(Input in) {
            Object[] all = new Object[in.readVarInt(true)];
            Arrays.setAll(all, _ -> readClassAndObject(in));
            return Arrays.asList(all);
        }

        @Override
        @SuppressWarnings("unchecked")
        public Object read(Kryo kryo, Input in, Class<?> type) {
            Object made = empty(type, (Comparator<Object>) readClassAndObject(in));
            if (made instanceof List) {
                return readAll(in).stream().toList();
            }
            reference(made);
            List<Object> elements = readAll(in);
            Runnable fill = () -> ((Collection<Object>) made).addAll(elements);
            if (made instanceof Map<?, ?> map) {
                List<Object> values = readAll(in);
                fill =
                        () -> {
                            for (int i = 0; i < values.size(); i++) {
                                ((Map<Object, Object>) map).put(elements.get(i), values.get(i));
                            }
                        };
            }
            // Texts and numbers are whole, and the constructor of a record may copy the collection.
            if (elements.stream().allMatch(key -> key instanceof String || key instanceof Number)) {
                fill.run();
            } else {
                last.add(fill);
            }
            return made;
        }
    }
}
