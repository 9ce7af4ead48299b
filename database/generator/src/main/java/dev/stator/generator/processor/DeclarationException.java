package dev.stator.generator.processor;

import javax.lang.model.element.Element;

/** A declaration from which no code can be generated. It becomes an error of the compiler. */
final class DeclarationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Element element;

    /** The message begins with the element's name, as an element of another module has no line. */
    DeclarationException(Element element, String fault) {
        super(Names.of(element) + " " + fault);
        this.element = element;
    }

    Element element() {
        return element;
    }
}
