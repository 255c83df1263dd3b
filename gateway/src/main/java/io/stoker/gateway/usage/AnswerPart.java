package io.stoker.gateway.usage;

/// What one JSON object of an answer says: an event, an element of a list, or the whole answer. A
/// count is -1 if it has none.
final class AnswerPart {
    long completion = -1;

    /// Of its sequence.
    long index = -1;

    int choices;

    /// Whether its counts are in a field `usage`, and whether that is the first one of the Messages
    /// API.
    boolean inUsage;

    boolean initialUsage;

    /// Only llama.cpp sends `timings`.
    boolean hasTimings;

    /// Whether it names the engine as the cause of an error.
    boolean blamesEngine;

    private long prompt = -1;
    private long total = -1;
    private long cached;
    private boolean cacheApart;
    private boolean opening;
    private boolean hasText;
    private boolean failed;
    private int code;
    private int codeOfType = 500;

    /// @param path the open field at each depth from 1; `OTHER` within a list
    void opened(Word[] path, int depth) {
        choices += depth == 2 && path[1] == Word.CHOICES ? 1 : 0;
        hasTimings |= depth == 1 && path[1] == Word.TIMINGS;
        failed |= depth == 1 && path[1] == Word.ERROR;
        hasText |= depth > 3 && path[3] == Word.DELTA;
    }

    void number(Word[] path, int depth, long value) {
        switch (path[depth]) {
            case INDEX ->
                    index = depth == 1 || depth == 3 && path[1] == Word.CHOICES ? value : index;
            case CODE, STATUS_CODE, HTTP_STATUS_CODE ->
                    code =
                            describesError(path, depth) && value >= 400 && value < 600
                                    ? (int) value
                                    : code;
            default -> {
                if (isCount(path, depth)) {
                    count(path, depth, value);
                }
            }
        }
    }

    /// llama.cpp's own paths count at the top level, SGLang's in `meta_info`, and TGI's in
    /// `details`.
    private static boolean isCount(Word[] path, int depth) {
        return switch (depth) {
            case 1 -> path[1] == Word.TOKENS_EVALUATED || path[1] == Word.TOKENS_PREDICTED;
            case 2 -> path[1] == Word.USAGE || path[1] == Word.META_INFO || path[1] == Word.DETAILS;
            case 3 ->
                    path[2] == Word.USAGE && (path[1] == Word.RESPONSE || path[1] == Word.MESSAGE);
            default -> false;
        };
    }

    private void count(Word[] path, int depth, long value) {
        inUsage |= path[depth - 1] == Word.USAGE;
        initialUsage |= path[1] == Word.MESSAGE;
        cacheApart |= path[depth] == Word.INPUT_TOKENS;
        switch (path[depth]) {
            case PROMPT_TOKENS, INPUT_TOKENS, TOKENS_EVALUATED, INPUT_LENGTH -> prompt = value;
            case COMPLETION_TOKENS, OUTPUT_TOKENS, TOKENS_PREDICTED, GENERATED_TOKENS ->
                    completion = value;
            case TOTAL_TOKENS -> total = value;
            case CACHE_READ_INPUT_TOKENS, CACHE_CREATION_INPUT_TOKENS -> cached += value;
            default -> {}
        }
    }

    /// Takes a string that is not empty.
    void text(Word[] path, int depth, Word value) {
        blamesEngine |=
                value == Word.FAILED
                        && depth == 2
                        && path[1] == Word.RESPONSE
                        && path[2] == Word.STATUS;
        if (path[1] == Word.CHOICES) {
            choiceText(path, depth, value);
        } else if (describesError(path, depth)) {
            switch (path[depth]) {
                case ERROR -> failed |= depth == 1;
                case TYPE, OBJECT, STATUS, CODE, ERROR_TYPE -> kind(value);
                default -> {}
            }
        }
    }

    private void choiceText(Word[] path, int depth, Word value) {
        if (depth == 3 && path[3] == Word.FINISH_REASON) {
            failed |= value == Word.ERROR || value == Word.ABORT;
            hasText = true;
        } else if (depth == 4 && path[3] == Word.DELTA) {
            opening |= path[4] == Word.ROLE;
            hasText |= path[4] != Word.ROLE;
        }
    }

    private static boolean describesError(Word[] path, int depth) {
        return switch (depth) {
            case 1 -> true;
            case 2 -> path[1] == Word.ERROR;
            case 3 ->
                    path[1] == Word.RESPONSE && path[2] == Word.ERROR
                            || path[1] == Word.META_INFO && path[2] == Word.FINISH_REASON;
            default -> false;
        };
    }

    private void kind(Word value) {
        switch (value) {
            case ERROR, FAILED, RESPONSE_FAILED, ABORT -> failed = true;
            case PROCESSING_ERROR, SERVER_ERROR -> blamesEngine = true;
            case OVERLOADED, OVERLOADED_ERROR, RATE_LIMIT_ERROR, RATE_LIMIT_EXCEEDED ->
                    codeOfType = 429;
            case VALIDATION,
                    TEMPLATE_ERROR,
                    TOOL_ERROR,
                    INVALID_REQUEST_ERROR,
                    INVALID_PROMPT,
                    BAD_REQUEST ->
                    codeOfType = 400;
            case MESSAGE_START,
                    CONTENT_BLOCK_START,
                    PING,
                    RESPONSE_CREATED,
                    RESPONSE_QUEUED,
                    RESPONSE_IN_PROGRESS,
                    ITEM_ADDED,
                    PART_ADDED ->
                    opening = true;
            default -> {}
        }
    }

    /// Only the Messages API leaves cached tokens out of its input.
    long prompt() {
        if (prompt >= 0) {
            return prompt + (cacheApart ? cached : 0);
        }
        return total < 0 ? -1 : Math.max(0, total - Math.max(0, completion));
    }

    boolean hasCount() {
        return prompt >= 0 || completion >= 0 || total >= 0;
    }

    /// {@return whether an engine sends it before it has generated anything}
    boolean isOpening() {
        return opening && !hasText;
    }

    /// {@return the HTTP status that its error stands for; 0 without an error}
    int failure() {
        return !failed ? 0 : code > 0 ? code : codeOfType;
    }
}
