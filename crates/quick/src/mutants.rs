//! The program `synod`, with the hand-written mutants.

fn main() -> std::process::ExitCode {
    synod_cli::main()
}
