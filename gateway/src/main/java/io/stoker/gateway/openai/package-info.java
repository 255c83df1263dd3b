/// What routing reads and changes in requests and answers of OpenAI's API.
@NullMarked
package io.stoker.gateway.openai;

import org.jspecify.annotations.NullMarked;
