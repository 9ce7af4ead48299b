package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

/**
 * Builds that must not be rolled out. Each is one class of the server, with a call of a method here
 * put at the start of one of its methods.
 */
public enum BadBuild {
    DOES_NOT_START("dev.stator.server.startup.process.NodeProcess", "startThreads", "failStart"),
    FAILS_WRITES("dev.stator.router.operations.items.PutItemRequest", "start", "failOneInAHundred"),
    IS_SLOW("dev.stator.server.endpoint.http.HttpServer", "open", "delayResponses"),
    STALLS("dev.stator.server.endpoint.http.HttpServer", "open", "stallOneInFifty");

    private static final AtomicLong CALLS = new AtomicLong();

    private final String className;
    private final String method;
    private final String hook;

    BadBuild(String className, String method, String hook) {
        this.className = className;
        this.method = method;
        this.hook = hook;
    }

    /** Writes the changed class below a directory, which goes first on the class path. */
    Path writeTo(Path directory) throws IOException {
        String file = className.replace('.', '/') + ".class";
        ClassModel model;
        try (InputStream in =
                Objects.requireNonNull(BadBuild.class.getResourceAsStream("/" + file))) {
            model = ClassFile.of().parse(in.readAllBytes());
        }
        Predicate<MethodModel> isChanged = each -> each.methodName().equalsString(method);
        assertThat(model.methods().stream().filter(isChanged)).hasSize(1);
        CodeTransform callHook =
                new CodeTransform() {
                    @Override
                    public void atStart(CodeBuilder code) {
                        MethodTypeDesc type = ConstantDescs.MTD_void;
                        if (method.equals("open")) {
                            code.aload(code.parameterSlot(2));
                            type =
                                    type.insertParameterTypes(
                                            0, ClassDesc.of(Channel.class.getName()));
                        }
                        code.invokestatic(ClassDesc.of(BadBuild.class.getName()), hook, type);
                    }

                    @Override
                    public void accept(CodeBuilder code, CodeElement element) {
                        code.with(element);
                    }
                };
        Path classes = directory.resolve(name());
        Files.createDirectories(classes.resolve(file).getParent());
        Files.write(
                classes.resolve(file),
                ClassFile.of()
                        .transformClass(
                                model,
                                ClassTransform.transformingMethodBodies(isChanged, callHook)));
        return classes;
    }

    public static void failStart() {
        throw new IllegalStateException("this build does not start");
    }

    public static void failOneInAHundred() {
        if (CALLS.incrementAndGet() % 100 == 0) {
            throw new ApiException(new ApiError.InternalServerError("This build fails writes"));
        }
    }

    /** Holds each response back for four times as long as it has taken. */
    public static void delayResponses(Channel channel) {
        delay(channel, nanos -> 4 * nanos);
    }

    /** Leaves the median as it is. */
    public static void stallOneInFifty(Channel channel) {
        delay(channel, _ -> CALLS.incrementAndGet() % 50 == 0 ? TimeUnit.SECONDS.toNanos(1) : 0);
    }

    private static void delay(Channel channel, LongUnaryOperator delayNanos) {
        channel.pipeline()
                .addFirst(
                        new ChannelDuplexHandler() {
                            private long readNanos;

                            @Override
                            public void channelRead(ChannelHandlerContext context, Object message) {
                                readNanos = System.nanoTime();
                                context.fireChannelRead(message);
                            }

                            @Override
                            public void write(
                                    ChannelHandlerContext context,
                                    Object message,
                                    ChannelPromise promise) {
                                var _ =
                                        context.executor()
                                                .schedule(
                                                        () ->
                                                                context.writeAndFlush(
                                                                        message, promise),
                                                        delayNanos.applyAsLong(
                                                                System.nanoTime() - readNanos),
                                                        TimeUnit.NANOSECONDS);
                            }
                        });
    }
}
