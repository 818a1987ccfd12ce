//! The program `synod`, with some families of algorithms.

// It only selects the families.
use synod_models as _;

fn main() -> std::process::ExitCode {
    synod_cli::main()
}
