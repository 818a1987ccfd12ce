//! A system that `cargo test` model-checks, and that `cargo run -- explore` opens in a browser.

use synod::broadcast::{Broadcast, best_effort::BestEffort};
use synod::system::{Observation, Script, System};

fn system() -> System<BestEffort<&'static str>, u8> {
    System::new(vec![BestEffort::new(3); 3])
        .script(0, Script::at_any_time([Broadcast("hello")]))
        .observing(0, |deliveries, event| {
            if let Observation::Indication { .. } = event {
                *deliveries += 1;
            }
        })
        .finally("every process delivers")
        .history(|deliveries| *deliveries == 3)
}

#[test]
fn a_broadcast_reaches_every_process() {
    synod::check::check(&system()).verified();
}

fn main() -> std::process::ExitCode {
    synod_tool::main([synod_tool::Algorithm::new("broadcast").system("three_processes", system())])
}
