package dev.stator.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.DigestUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists what the packages hold, in the format CycloneDX 1.6. */
final class BillOfMaterials {
    private static final Pattern JAR =
            Pattern.compile("(?:lib/)?(.+?)(?:-(\\d.*?)(?:-(linux-\\w+))?)?\\.jar");
    private static final Notices.Library OWN = new Notices.Library("dev.stator", "Apache-2.0");

    private final Build build;
    private final Notices notices;
    private final ArrayNode components = Json.array();

    BillOfMaterials(Build build) throws IOException {
        this.build = build;
        this.notices = new Notices(Files.readString(build.file("packaging/" + Notices.FILE)));
    }

    /** The digests are those of the jars in the layout, of which packaging has changed some. */
    void addJars(FileTree layout) throws IOException {
        for (String path : build.jars().keySet()) {
            Matcher jar = JAR.matcher(path);
            if (!jar.matches()) {
                throw new PackagingException(path + " is not the name of a jar.");
            }
            String name = jar.group(1);
            String version = Objects.requireNonNullElse(jar.group(2), build.version());
            if (jar.group(3) != null) {
                // Of these jars of Netty, only the native library is shipped.
                addJar(
                        notices.library("netty-transport"),
                        name,
                        version,
                        "?classifier=" + jar.group(3));
                continue;
            }
            ObjectNode component =
                    addJar(
                            name.startsWith("stator-") ? OWN : notices.library(name),
                            name,
                            version,
                            "");
            component
                    .putArray("hashes")
                    .addObject()
                    .put("alg", "SHA-256")
                    .put("content", DigestUtils.sha256Hex(layout.read(path)));
            if (name.equals("rocksdbjni")) {
                ArrayNode parts = component.putArray("components");
                notices.table("Inside RocksDB")
                        .forEach((part, licence) ->
                                license(
                                        parts.addObject().put("type", "library").put("name", part),
                                        licence));
            }
        }
        addJar(OWN, "stator-testing", build.version(), "");
        addJar(OWN, "stator-reporter", build.version(), "");
        addJar(OWN, "stator-routing", build.version(), "");
    }

    private ObjectNode addJar(
            Notices.Library library, String name, String version, String qualifiers) {
        ObjectNode component =
                add("maven/" + library.group(), name, version, qualifiers)
                        .put("group", library.group());
        license(component, library.licence());
        return component;
    }

    /** The console's check verifies that these files are those of the versions in package.json. */
    void addConsoleLibraries() throws IOException {
        JsonNode versions =
                Json.read(build.file("database/console/package.json")).path("devDependencies");
        SortedMap<String, String> licences = notices.table("The console's libraries");
        List<String> directories =
                FileTree.of(build.file("database/console/site/lib")).names().stream()
                        .map(file -> file.split("/", 2)[0])
                        .distinct()
                        .toList();
        for (String directory : directories) {
            Optional<String> name =
                    versions.propertyNames().stream()
                            .filter(it -> it.replace("@", "").replace('/', '-').equals(directory))
                            .findFirst();
            Optional<String> licence =
                    licences.entrySet().stream()
                            .filter(it -> directory.startsWith(it.getKey()))
                            .map(Map.Entry::getValue)
                            .findFirst();
            if (name.isEmpty() || licence.isEmpty()) {
                throw new PackagingException(
                        "the console's "
                                + directory
                                + " is not in both package.json and "
                                + Notices.FILE);
            }
            license(
                    add("npm", name.get(), versions.path(name.get()).asString(), ""),
                    licence.get());
        }
    }

    void addJava(Platform platform, Jdk jdk) throws IOException {
        ObjectNode java =
                add(
                        "generic",
                        "openjdk",
                        jdk.property("JAVA_VERSION"),
                        "?arch=" + platform.architecture);
        java.put("type", "platform").put("publisher", jdk.property("IMPLEMENTOR"));
        java.put(
                "description",
                "Build "
                        + jdk.property("JAVA_RUNTIME_VERSION")
                        + ", in the packages for "
                        + platform.id);
        license(java, "GPL-2.0-only WITH Classpath-exception-2.0");
    }

    void addImagePackage(Platform platform, Debian.Deb deb) {
        add(
                        "deb/debian",
                        deb.name(),
                        deb.version(),
                        "?arch=" + platform.architecture + "&distro=debian-13")
                .put("description", "Only in the image, with its licences in /usr/share/doc");
    }

    byte[] json() {
        ObjectNode bom = Json.object().put("bomFormat", "CycloneDX").put("specVersion", "1.6");
        bom.put("serialNumber", "urn:uuid:" + UUID.randomUUID()).put("version", 1);
        ObjectNode stator =
                bom.putObject("metadata")
                        .put("timestamp", build.time().toString())
                        .putObject("component");
        stator.put("type", "application").put("name", "stator").put("version", build.version());
        license(stator, OWN.licence());
        return Json.bytes(bom.set("components", components));
    }

    private ObjectNode add(String namespace, String name, String version, String qualifiers) {
        String purl =
                ("pkg:" + namespace + "/" + name.replace("@", "%40") + "@" + version)
                                .replace("+", "%2B")
                        + qualifiers;
        return components
                .addObject()
                .put("type", "library")
                .put("bom-ref", purl)
                .put("name", name)
                .put("version", version)
                .put("purl", purl);
    }

    private static void license(ObjectNode component, String expression) {
        component.putArray("licenses").addObject().put("expression", expression);
    }
}
