//! Uses the tool as a protocol's author does: with plain systems, and without Synod's models.

mod commands;
mod conformance;
mod parameters;
mod tlc;

use synod::broadcast::Broadcast;
use synod::broadcast::best_effort::BestEffort;
use synod::system::{Script, System};
use synod_tool::{Algorithm, Exit, Output, Tool};

const ONCE: &str = "at most one broadcast";

/// Two processes, of which the first broadcasts `times` times.
fn flood(times: u8) -> System<BestEffort<u8>> {
    System::new(vec![BestEffort::new(2); 2])
        .script(0, Script::at_any_time((0..times).map(Broadcast)))
        .always(ONCE)
        .processes(|processes| processes.iter().all(|(_, process)| process.asked <= 1))
}

/// Returns the outcome, standard output and standard error of a command.
fn run(algorithm: Algorithm, args: &[&str]) -> (Exit, String, String) {
    Output::of(|out| Tool::new(|| [algorithm]).name("synod-tool").run_with(args, out))
}

/// Returns the one line with which a command is refused.
fn refusal(algorithm: Algorithm, args: &[&str]) -> String {
    let (exit, _, errors) = run(algorithm, args);
    assert_eq!((exit, errors.lines().count()), (Exit::Usage, 1), "{errors}");
    errors.trim_end().strip_prefix("synod-tool: error: ").expect(&errors).to_string()
}
