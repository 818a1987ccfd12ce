//! The tool with the Explorer's playgrounds.

fn main() -> std::process::ExitCode {
    synod_cli::main()
}
