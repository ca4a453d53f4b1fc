package io.quorate.server.api;

import io.quorate.server.http.HttpProblem;
import io.quorate.statemachine.kv.KvCommand;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;

/** Checks the shape of a JSON body token by token, so that no object is built for one that exceeds a limit. */
final class JsonLimits {
    static final int MAX_DEPTH = 16;
    /** The most elements of an array, or fields of an object. */
    static final int MAX_ITEMS = KvCommand.MAX_PARTS;
    /** The most values of a body. It is enough for a transaction with the most conditions and writes that fit into one. */
    static final int MAX_VALUES = 400_000;

    private JsonLimits() {}

    /** @throws HttpProblem at the first token past a limit, or if the body is not one object */
    static void check(JsonParser parser) {
        if (parser.nextToken() != JsonToken.START_OBJECT) {
            throw HttpProblem.invalid("the body must be a JSON object");
        }
        int values = 1;
        while (!parser.streamReadContext().inRoot()) {
            JsonToken token = parser.nextToken();
            if (token.isStructStart() || token.isScalarValue()) {
                TokenStreamContext context = parser.streamReadContext();
                checkValue(token.isStructStart() ? context.getParent() : context, ++values);
            }
        }
        if (parser.nextToken() != null) {
            throw HttpProblem.invalid("the body must be one JSON object");
        }
    }

    private static void checkValue(TokenStreamContext container, int values) {
        if (container.getNestingDepth() > MAX_DEPTH) {
            throw HttpProblem.invalid("the body is nested deeper than the limit of " + MAX_DEPTH + " levels");
        }
        if (container.getEntryCount() > MAX_ITEMS) {
            String field = container.getParent().currentName();
            throw HttpProblem.invalid((field == null ? "a part of the body" : "'" + field + "'")
                    + " has more than the limit of " + MAX_ITEMS + " items");
        }
        if (values > MAX_VALUES) {
            throw HttpProblem.invalid("the body has more than the limit of " + MAX_VALUES + " values");
        }
    }
}
