// Runs a family's module. `worker.rs` declares the functions that it imports.
"use strict";

/** @type {WebAssembly.Exports} */
let explorer;
let request = new Uint8Array();

/** @type {(address: number, length: number) => Uint8Array} */
const bytes = (address, length) =>
  new Uint8Array(/** @type {WebAssembly.Memory} */ (explorer.memory).buffer, address >>> 0, length);

const worker = {
  milliseconds: () => performance.now(),
  request_length: () => request.length,
  /** @type {(address: number) => void} */
  copy_request: (address) => bytes(address, request.length).set(request),
  /** @type {(kind: number, address: number, length: number) => void} */
  post: (kind, address, length) =>
    postMessage({
      kind: ["response", "progress", "panic"][kind],
      text: new TextDecoder().decode(bytes(address, length)),
    }),
};

addEventListener("message", ({ data: { module, text } }) => {
  try {
    explorer ??= new WebAssembly.Instance(module, { worker }).exports;
    request = new TextEncoder().encode(text);
    /** @type {Function} */ (explorer.main)();
  } catch (error) {
    postMessage({ kind: "panic", text: `${error}; it may have run out of memory` });
  }
});
