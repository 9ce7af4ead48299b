package dev.stator.interchange.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonTest {
    /** An item may have such a name, and so may an answer. */
    @Test
    void namesOfAttributesMayBeAsLongAsTheServiceAllows() {
        String name = "x".repeat(65_535);
        Json read = Json.parse("{\"%s\":\"value\"}".formatted(name));
        assertThat(read.member(name)).isEqualTo(new Json.Text("value"));
    }

    private static Optional<Json> of(String body) {
        return Json.of(body.replace('\'', '"').getBytes(UTF_8));
    }

    @Test
    void aBodyIsExactlyOneValueWithoutRepeatedNames() {
        assertThat(List.of("", "<html>", "{'a':[1", "{} {}", "{'a':1,'a':2}"))
                .allMatch(body -> of(body).isEmpty());
    }

    @Test
    void missingPartsAndNullsReadAsEmpty() {
        Json answer = of("{'Items':[{'n':7},{'n':null}],'Unprocessed':{'t':[]}}").orElseThrow();

        assertThat(answer.at("/Items/0/n").number()).isEqualTo(7);
        assertThat(answer.at("/Items").texts("/n")).containsExactly("7", "");
        assertThat(answer.at("/Items/2/n").isPresent()).isFalse();
        assertThat(List.of("/Items/1", "/Unprocessed", "/Other"))
                .noneMatch(pointer -> answer.at(pointer).hasValues());
        assertThat(answer.hasValues()).isTrue();
    }

    @Test
    void aDocumentIsTheSameAsInAFile() throws Exception {
        String text = "{\"a\":[1.50,true,false,null,\"\"],\"b\":{}}";

        assertThat(Json.parse(text).document()).isEqualTo(Documents.read(text.getBytes(UTF_8)));
    }
}
