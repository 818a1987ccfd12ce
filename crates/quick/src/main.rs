//! The program `synod`, without the commands that it builds on demand.

fn main() -> std::process::ExitCode {
    synod_cli::main()
}
