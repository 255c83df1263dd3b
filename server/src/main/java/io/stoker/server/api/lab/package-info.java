/// The file of `stoker export` and `stoker apply`. Each section writes its resources, and compares
/// a file with the views. `LabPlan` collects the differences as the parts of one `ApplySettings`.
@NullMarked
package io.stoker.server.api.lab;

import org.jspecify.annotations.NullMarked;
