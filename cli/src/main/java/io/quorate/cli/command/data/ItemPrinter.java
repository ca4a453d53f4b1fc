package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.JsonText;
import io.quorate.cli.command.support.Listing;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvItem;
import io.quorate.statemachine.kv.client.KvReading;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.kv.client.SessionToken;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Prints the keys of a multi-master shard. */
record ItemPrinter(KvEncodings encodings, Output out) {
    /** Prints one key: its newest value, or else its counter, or a line for each element or field. */
    void print(KvItem item, SessionToken token) {
        Map<String, Object> json = json(item);
        json.putAll(provenance(token));
        if (item.inConflict()) {
            out.progress("the key is in conflict, and this is only a part of it; see 'quorate conflicts list'");
        }
        out.progress("consistency eventual, token " + token);
        if (!out.json() && !item.values().isEmpty() && encodings.values() == Encoding.TEXT) {
            out.data(item.values().get(0).value());
        } else {
            out.print(json, String.join("\n", contents(item)));
        }
    }

    /**
     * Prints a range page by page.
     *
     * @param conflicts whether to print only the keys in conflict, each with all that it holds
     */
    ExitCode list(MultiMasterClient client, Bytes prefix, int limit, boolean conflicts) {
        Optional<KvQuery.Range> rest = Optional.of(KvQuery.prefix(prefix));
        Listing listing = out.listing("entries");
        SessionToken token = SessionToken.NONE;
        try {
            while (rest.isPresent() && listing.size() < limit) {
                KvQuery.Range range = rest.get().withLimit(Math.min(limit - listing.size(), KvQuery.MAX_LIMIT));
                KvReading page = conflicts
                        ? client.after(token).conflicts(range)
                        : client.after(token).page(range);
                listing.add(page.items(), ItemPrinter::json, conflicts ? this::conflict : this::row);
                rest = page.next().map(range::continueAt);
                token = page.token();
            }
        } catch (RuntimeException e) {
            return listing.fail(e);
        }
        Map<String, Object> fields = provenance(token);
        fields.put("more", rest.isPresent());
        listing.end(
                fields,
                "(" + (rest.isPresent() ? "more; raise --limit" : Amount.entries(listing.size()))
                        + "; consistency eventual)");
        return ExitCode.OK;
    }

    private static Map<String, Object> provenance(SessionToken token) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("consistency", "eventual");
        json.put("token", token.toString());
        return json;
    }

    private List<String> contents(KvItem item) {
        if (!item.values().isEmpty()) {
            return List.of(text(item.values().get(0).value()));
        }
        if (item.counter().isPresent()) {
            return List.of(Long.toString(item.counter().getAsLong()));
        }
        return item.set().isEmpty() ? fields(item) : elements(item);
    }

    private List<String> elements(KvItem item) {
        return item.set().stream().map(this::text).toList();
    }

    private List<String> fields(KvItem item) {
        return item.map().entrySet().stream()
                .map(field -> text(field.getKey()) + "=" + text(field.getValue()))
                .toList();
    }

    private String row(KvItem item) {
        return encodings.keys().field(item.key()) + "\t" + String.join("\t", contents(item));
    }

    private String conflict(KvItem item) {
        List<String> lines = new ArrayList<>();
        lines.add(encodings.keys().field(item.key()) + "\tcontext " + item.context());
        item.values()
                .forEach(version -> lines.add(
                        "  value\t" + text(version.value()) + "\t" + version.replica() + " " + version.time()));
        item.counter().ifPresent(sum -> lines.add("  counter\t" + sum));
        elements(item).forEach(element -> lines.add("  set\t" + element));
        fields(item).forEach(field -> lines.add("  map\t" + field));
        return String.join("\n", lines);
    }

    private String text(Bytes value) {
        return encodings.values().field(value);
    }

    private static Map<String, Object> json(KvItem item) {
        Map<String, Object> json = object("key", item.key());
        if (!item.values().isEmpty()) {
            json.putAll(json(item.values().get(0)));
        }
        if (item.values().size() > 1) {
            json.put("siblings", item.values().stream().map(ItemPrinter::json).toList());
        }
        item.counter().ifPresent(sum -> json.put("counter", sum));
        item.counter().ifPresent(sum -> json.put("counterString", Long.toString(sum)));
        if (!item.set().isEmpty()) {
            json.put(
                    "set",
                    item.set().stream().map(element -> object("value", element)).toList());
        }
        if (!item.map().isEmpty()) {
            json.put(
                    "map", item.map().entrySet().stream().map(ItemPrinter::json).toList());
        }
        json.put("inConflict", item.inConflict());
        json.put("context", item.context().toString());
        return json;
    }

    private static Map<String, Object> json(KvItem.Version version) {
        Map<String, Object> json = object("value", version.value());
        json.put("version", version.version());
        json.put("versionString", Long.toString(version.version()));
        json.put("replica", version.replica().value());
        json.put("time", version.time().toString());
        return json;
    }

    private static Map<String, Object> json(Map.Entry<Bytes, Bytes> field) {
        Map<String, Object> json = object("field", field.getKey());
        JsonText.put(json, "value", field.getValue());
        return json;
    }

    private static Map<String, Object> object(String name, Bytes bytes) {
        Map<String, Object> json = new LinkedHashMap<>();
        JsonText.put(json, name, bytes);
        return json;
    }
}
