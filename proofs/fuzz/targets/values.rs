//! See `synod_fuzz::values`.
#![no_main]

use synod_fuzz::{target, values};

libfuzzer_sys::fuzz_target!(init: target::begin(values::seeds), |input: &[u8]| target::run(values::read, input));
