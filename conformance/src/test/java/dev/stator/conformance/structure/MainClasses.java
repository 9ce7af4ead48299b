package dev.stator.conformance.structure;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.lang.ref.WeakReference;

/** The classes of all modules, without tests. The import takes seconds, so tests share it. */
final class MainClasses {
    /**
     * Weak, since later tests run servers in this process. With these 300 MB alive, a full
     * collection on a busy machine outlasts the deadline of a request.
     */
    private static WeakReference<JavaClasses> imported = new WeakReference<>(null);

    private MainClasses() {}

    /** Keep the result in no static field. */
    static synchronized JavaClasses all() {
        JavaClasses classes = imported.get();
        if (classes == null) {
            classes =
                    new ClassFileImporter()
                            .withImportOption(new ImportOption.DoNotIncludeTests())
                            .importPackages("dev.stator");
            imported = new WeakReference<>(classes);
        }
        return classes;
    }
}
