//! A job service that survives the replacement of all its machines. `README.md` shows how to run it.

mod api;
mod dispatcher;
mod queue;
mod release;
mod service;

fn main() -> std::process::ExitCode {
    service::main()
}
