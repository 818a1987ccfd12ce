//! See `synod_fuzz::history`.
#![no_main]

use synod_fuzz::{history, target};

libfuzzer_sys::fuzz_target!(init: target::begin(history::seeds), |input: &[u8]| target::run(history::read, input));
