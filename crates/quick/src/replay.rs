//! The program `synod`, with the command `replay`.

fn main() -> std::process::ExitCode {
    synod_cli::main()
}
