//! Systems made for play: they have no scripts, and no fault happens unless the user causes it.

pub mod abd;
pub mod causal;
pub mod dynamo;
pub mod gfs;
pub mod logs;
pub mod paxos;
pub mod pbft;
pub mod spanner;
mod store;
pub mod text;
pub mod two_phase;

use crate::host::{Application, Hint, Host, StateOf};
use synod::stateright::actor::Id;
use synod::system::{AnySystem, Parameter, System};
use synod_models::Case;
use synod_models::view::{Picture, Process};

/// The role of a process that has not been added yet, and that the Explorer hides.
const SPARE: &str = "spare";

/// The number of processes that a user can add.
const SPARES: usize = 3;

fn playground<A: Application, const N: usize>(
    about: &'static str,
    parameters: [Parameter; N],
    system: fn([usize; N]) -> System<Host<A>>,
    view: fn(&Process<'_>, &StateOf<A>) -> Picture,
) -> Case {
    let case = Case::new("play", AnySystem::resizable(parameters, system)).about(about).playground(A::PLAYGROUND);
    case.view(move |process| {
        let state: &StateOf<A> = process.state().expect("every process is a host");
        if state.durable.is_spare {
            return Picture::new(SPARE);
        }
        view(process, state).row("pending", Vec::from_iter(state.durable.unanswered.values().cloned()).join("; "))
    })
}

/// Parses `p2` or `2`.
fn process(word: &str, count: usize) -> Result<Id, Hint> {
    let id = word.trim_start_matches(['p', 'P']).parse::<usize>().ok().filter(|id| *id < count);
    id.map(Id::from).ok_or(Hint::Because("There is no such process. Name one as in p1."))
}
