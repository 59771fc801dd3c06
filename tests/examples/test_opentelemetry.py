#!/usr/bin/python3
"""test_opentelemetry.py - examples/opentelemetry/spans.js with the real SDK, which it fetches from npm."""
import json
import os
import subprocess

import harness
import node_packages
from example_programs import EXAMPLES

FOLDER = os.path.join(EXAMPLES, "opentelemetry")
PROGRAM = """
import { context, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import "./spans.js";

const exporter = new InMemorySpanExporter();
const provider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
trace.setGlobalTracerProvider(provider);
context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());

const { Client } = await import(process.argv[1]);
const client = new Client(process.argv[2], { timeout: 60000 });
const page = (name, calls) => trace.getTracer("shop").startActiveSpan(name, (span) => calls().finally(() => span.end()));
await Promise.all([
  page("login", () => client.set("session/secret", "anna")),
  page("cart", async () => { await client.get("cart/secret"); await client.put("cart/secret", "milk", { w: 7 }).catch(() => {}); }),
]);
await provider.forceFlush();
const ms = ([seconds, nanoseconds]) => 1000 * seconds + nanoseconds / 1e6;
console.log(JSON.stringify(exporter.getFinishedSpans().map((one) => ({
  name: one.name, id: one.spanContext().spanId, parent: one.parentSpanContext?.spanId, failed: one.status.code === 2,
  start: ms(one.startTime), took: ms(one.duration), attributes: one.attributes, events: one.events }))));
"""


class Spans(harness.Case):
    def test_each_call_is_a_span_below_that_of_its_page_and_has_no_key(self):
        for folder in FOLDER, node_packages.NODE_CLIENT:
            node_packages.install(folder)
        done = subprocess.run(["node", "--input-type=module", "-e", PROGRAM, os.path.join(node_packages.NODE_CLIENT, "index.js"),
                               self.node.client_endpoint], cwd=FOLDER, capture_output=True, text=True, timeout=120)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertNotIn("secret", done.stdout)
        spans = {one["name"]: one for one in json.loads(done.stdout)}
        self.assertEqual(sorted(spans), ["cart", "get", "login", "put", "set"])
        for op, page, status, tries in ("set", "login", "ok", 2), ("get", "cart", "not_found", 1), ("put", "cart", "bad_request", 1):
            span, said = spans[op], spans[op]["attributes"]
            self.assertEqual((span["parent"], span["failed"], said["db.response.status_code"], said["cartwheel.tries"], said["cartwheel.node"]),
                             (spans[page]["id"], op == "put", status, tries, self.node.client_endpoint))
            self.assertTrue(0 < span["took"] and abs(span["start"] - spans[page]["start"]) < 120000, span)


if __name__ == "__main__":
    harness.main()
