//! Checks a consensus actor with `synod-problems`: in the model checker, in simulation, against TLA+ and on nodes.
//!
//! `problem test DIRECTORY` runs the checks, and leaves the nodes' recordings in a new directory.
//! `problem replay mine DIRECTORY` checks them again.

use std::error::Error;
use std::process::ExitCode;
use synod::check::check;
use synod::consensus::{Propose, arbiter::Arbiter};
use synod::runtime::simulation::Simulation;
use synod::system::{Network, Script, System};
use synod_problems::consensus::{NodeWorkload, Oracle, spec, workloads};
use synod_problems::nodes::{Driver, InMemory};
use synod_tool::{Tool, replay::Replayer};

/// Your actor: its request is `Propose<u8>`, and its indication is `Decide<u8>`.
type Mine = Arbiter<u8>;

fn check_the_model() {
    let system = |n| workloads::terminating(vec![Mine::new(n); n]);
    check(&workloads::two_proposals(system(3))).verified();

    let long = workloads::long(system(5), 20).network(Network::fifo());
    assert!(Simulation::new(long).unwrap().search(1, 10_000).is_ok());

    let proposing = System::new(vec![Mine::new(3); 3]).script(1, Script::at_any_time([Propose(7)]));
    spec::conformance(proposing.crash_stop(1)).explore().is_not_refused();
}

fn replayer() -> Replayer<Mine> {
    Replayer::new("mine", Mine::new).with_oracle(Oracle).with_conformance(spec::conformance)
}

#[tokio::main(flavor = "current_thread")]
async fn check_on_nodes(directory: &str) -> Result<(), Box<dyn Error>> {
    let cluster = InMemory::new("mine", 3, Mine::new, directory);
    let mut driver = Driver::new(cluster.start_all().await?, NodeWorkload::new());
    driver.run(3).await?;
    driver.shutdown().await?;
    replayer().replay([directory])?.assert_passed();
    Ok(())
}

fn main() -> Result<ExitCode, Box<dyn Error>> {
    match &Vec::from_iter(std::env::args())[..] {
        [_, command, directory] if command == "test" => {
            check_the_model();
            check_on_nodes(directory).map(|()| ExitCode::SUCCESS)
        }
        _ => Ok(Tool::new(Vec::new).replay(|| [replayer().boxed()]).run()),
    }
}
