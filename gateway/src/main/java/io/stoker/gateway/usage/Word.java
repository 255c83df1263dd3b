package io.stoker.gateway.usage;

import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The field names and values of engines' answers that the gateway reads.
enum Word {
    OTHER(""),
    USAGE,
    META_INFO,
    DETAILS,
    RESPONSE,
    MESSAGE,
    CHOICES,
    DELTA,
    ROLE,
    INDEX,
    TIMINGS,
    PROMPT_TOKENS,
    INPUT_TOKENS,
    TOKENS_EVALUATED,
    INPUT_LENGTH,
    COMPLETION_TOKENS,
    OUTPUT_TOKENS,
    TOKENS_PREDICTED,
    GENERATED_TOKENS,
    TOTAL_TOKENS,
    CACHE_READ_INPUT_TOKENS,
    CACHE_CREATION_INPUT_TOKENS,
    ERROR,
    ERROR_TYPE,
    TYPE,
    OBJECT,
    STATUS,
    CODE,
    STATUS_CODE,
    HTTP_STATUS_CODE,
    FINISH_REASON,
    ABORT,
    FAILED,
    PROCESSING_ERROR,
    SERVER_ERROR,
    OVERLOADED,
    OVERLOADED_ERROR,
    RATE_LIMIT_ERROR,
    RATE_LIMIT_EXCEEDED,
    VALIDATION,
    TEMPLATE_ERROR,
    TOOL_ERROR,
    INVALID_REQUEST_ERROR,
    INVALID_PROMPT,
    MESSAGE_START,
    CONTENT_BLOCK_START,
    PING,
    BAD_REQUEST("BadRequestError"),
    RESPONSE_CREATED("response.created"),
    RESPONSE_QUEUED("response.queued"),
    RESPONSE_IN_PROGRESS("response.in_progress"),
    ITEM_ADDED("response.output_item.added"),
    PART_ADDED("response.content_part.added"),
    RESPONSE_FAILED("response.failed");

    /// Above the length of each.
    static final int MAX_BYTES = 32;

    private static final Word[][] BY_LENGTH =
            IntStream.rangeClosed(0, MAX_BYTES)
                    .mapToObj(length ->
                            Stream.of(values())
                                    .filter(one -> one.text.length() == length)
                                    .toArray(Word[]::new))
                    .toArray(Word[][]::new);

    private final String text;

    Word() {
        text = name().toLowerCase(Locale.ROOT);
    }

    Word(String text) {
        this.text = text;
    }

    static Word of(byte[] bytes, int length) {
        for (Word word : BY_LENGTH[length]) {
            int same = 0;
            while (same < length && word.text.charAt(same) == bytes[same]) {
                same++;
            }
            if (same == length) {
                return word;
            }
        }
        return OTHER;
    }
}
