/// Every reader of bytes or text that somebody else wrote, fed with damaged ones: it refuses them
/// in its own words, and takes no more memory or time than an honest input would.
package io.stoker.rules.fuzz;
