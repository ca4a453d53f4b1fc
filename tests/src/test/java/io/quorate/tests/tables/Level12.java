package io.quorate.tests.tables;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.wal.log.VersionSupport;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** Shows an application the feature level of release 0.8, as the entries of an old log do. */
final class Level12 {
    private Level12() {}

    static Application of(Application application) {
        return at(VersionSupport.OUTCOMES, application);
    }

    /** Shows the level of release 0.9 instead. */
    static Application raisedTo13(Application application) {
        return at(VersionSupport.SERVICES, application);
    }

    private static Application at(int level, Application application) {
        return (Application) Proxy.newProxyInstance(
                Application.class.getClassLoader(),
                new Class<?>[] {Application.class, MessageSender.class},
                (proxy, method, args) -> {
                    for (int i = 0; args != null && i < args.length; i++) {
                        if (args[i] instanceof StateTransaction transaction) {
                            args[i] = at(level, transaction);
                        } else if (args[i] instanceof MessageSender.Network network
                                && level < VersionSupport.SERVICES) {
                            args[i] = of(network);
                        }
                    }
                    return invoke(application, method, args);
                });
    }

    private static Object at(int level, StateTransaction transaction) {
        return Proxy.newProxyInstance(
                Application.class.getClassLoader(),
                new Class<?>[] {StateTransaction.class},
                (proxy, method, args) ->
                        method.getName().equals("featureLevel") ? level : invoke(transaction, method, args));
    }

    private static Object of(MessageSender.Network network) {
        return Proxy.newProxyInstance(
                Application.class.getClassLoader(),
                new Class<?>[] {MessageSender.Network.class},
                (proxy, method, args) -> method.getName().equals("counts") ? false : invoke(network, method, args));
    }

    private static Object invoke(Object target, Method method, Object[] args) throws Throwable {
        try {
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
