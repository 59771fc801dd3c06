/*  spans.js - makes an OpenTelemetry span of each call of the Cartwheel client. Import it once, in a
 *  program that has set up OpenTelemetry. The spans have no key, because keys are often session ids.
 */
// @ts-check
import { subscribe } from "node:diagnostics_channel";
import { SpanKind, SpanStatusCode, trace } from "@opentelemetry/api";

const tracer = trace.getTracer("cartwheel");
const ANSWERS = new Set(["ok", "not_found", "changed"]); // Any other status is a failure.

subscribe("cartwheel:call", (report) => {
  const { op, status, duration, node, tries } = /** @type {import("cartwheel").CallReport} */ (report);
  const end = performance.now();
  const span = tracer.startSpan(op, {
    kind: SpanKind.CLIENT,
    startTime: end - duration,
    attributes: {
      "db.system.name": "cartwheel",
      "db.operation.name": op,
      "db.response.status_code": status,
      "cartwheel.node": node ?? undefined,
      "cartwheel.tries": tries,
    },
  });
  if (!ANSWERS.has(status)) span.setAttribute("error.type", status).setStatus({ code: SpanStatusCode.ERROR });
  span.end(end);
});
