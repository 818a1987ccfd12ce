//! The program `synod`, with all algorithms, but without the commands that it builds on demand.

// It only selects the features of shared dependencies.
use synod_features as _;

fn main() -> std::process::ExitCode {
    synod_cli::main()
}
