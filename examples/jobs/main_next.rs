//! The second release of the job service. It differs from the first in one file, which your project would simply edit.

mod api;
mod dispatcher;
mod queue;
#[path = "release_next.rs"]
mod release;
mod service;

fn main() -> std::process::ExitCode {
    service::main()
}
