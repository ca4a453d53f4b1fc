package io.quorate.tests.kit.machine;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;

/**
 * Loads an application's classes again, so that their static fields are initialized again, as in a new process. These are the classes in
 * directories and in the application's own jar. Quorate and the libraries are shared with the parent loader.
 */
public final class FreshClasses extends ClassLoader {
    private static final String QUORATE = "io.quorate.";

    private final Class<?> application;
    private final String home;

    public FreshClasses(Class<?> application) {
        super(application.getClassLoader());
        this.application = application;
        this.home = homeOf(application.getName());
    }

    /** Returns the URL of the jar or directory that holds a class; empty if none does. */
    private String homeOf(String name) {
        String file = name.replace('.', '/') + ".class";
        URL url = getParent().getResource(file);
        String text = url == null ? "" : url.toString();
        return text.endsWith(file) ? text.substring(0, text.length() - file.length()) : "";
    }

    private boolean isLoadedAgain(String name) {
        if (name.startsWith("java.")) {
            return false;
        }
        if (name.startsWith(QUORATE)) { // Only Quorate's own tests have applications there.
            return application.getName().startsWith(QUORATE + "tests.")
                    && homeOf(name).equals(home)
                    && !home.equals(homeOf(FreshClasses.class.getName()));
        }
        String its = homeOf(name);
        return its.startsWith("file:") || !its.isEmpty() && its.equals(home);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            if (known != null) {
                return known;
            }
            if (!isLoadedAgain(name)) {
                return super.loadClass(name, resolve);
            }
            try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] classFile = in.readAllBytes();
                return defineClass(name, classFile, 0, classFile.length, application.getProtectionDomain());
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
