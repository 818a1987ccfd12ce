//! The functions of `worker.js`.

use std::time::Duration;

#[link(wasm_import_module = "worker")]
unsafe extern "C" {
    safe fn milliseconds() -> f64;
    safe fn request_length() -> usize;
    fn copy_request(to: *mut u8);
    fn post(kind: u32, text: *const u8, length: usize);
}

pub enum Output {
    Response,
    Progress,
    Panic,
}

pub fn now() -> Duration {
    Duration::from_secs_f64(milliseconds() / 1000.0)
}

pub fn read() -> String {
    let mut bytes = vec![0; request_length()];
    // SAFETY: it writes `request_length()` bytes.
    unsafe { copy_request(bytes.as_mut_ptr()) };
    String::from_utf8_lossy(&bytes).into_owned()
}

pub fn write(kind: Output, text: &str) {
    // SAFETY: it reads these bytes before it returns.
    unsafe { post(kind as u32, text.as_ptr(), text.len()) };
}

/// Only the seeds of hash tables come from here, so they need not be random.
#[cfg(target_family = "wasm")]
#[unsafe(no_mangle)]
unsafe fn __getrandom_v03_custom(bytes: *mut u8, length: usize) -> Result<(), getrandom::Error> {
    // SAFETY: getrandom passes a buffer of this length.
    unsafe { bytes.write_bytes(0x5a, length) };
    Ok(())
}
