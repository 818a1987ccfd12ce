//! The `synod-kv` program.

use std::process::ExitCode;

fn main() -> ExitCode {
    synod_kv::main()
}
