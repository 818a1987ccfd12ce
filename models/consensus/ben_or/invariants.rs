//! The invariants of every system of Ben-Or's consensus.

use super::Until;
use crate::{Decisions, Value};
use synod::consensus::ben_or::{Message, State};
use synod::quorum::majority;
use synod::system::{Processes, System, View};

/// Creates a system with the properties of consensus, and the invariants that they follow from.
pub(super) fn system(group: Vec<Until>) -> System<Until, Decisions> {
    let (quorum, phases) = (majority(group.len()), group[0].phases);
    crate::system(group)
        .always("one proposed value per round, and no empty report")
        .everything(|view| {
            votes(view).all(|(phase, vote)| match (phase % 2, vote) {
                (0, _) => vote.is_some(),
                (_, None) => true,
                (_, Some(value)) => votes(view).all(|other| other != (phase, Some(!value))),
            })
        })
        .always("a process keeps only the votes that it needs")
        .processes(move |p| {
            undecided(p).all(|state| {
                state.votes.iter().all(|(phase, votes)| {
                    let own = usize::from(*phase == state.phase && state.own.is_some());
                    *phase >= state.phase && own + votes.len() < quorum
                })
            })
        })
        .always("a phase ends only after a majority has voted in it")
        .processes(move |p| {
            undecided(p).all(|state| {
                let is_behind = |other: &&State| (other.phase + 1, other.own.is_some()) < (state.phase, true);
                p.count() - undecided(p).filter(is_behind).count() >= quorum
            })
        })
        // A decision is made in a round that the system runs, so this covers all later rounds.
        .always("final estimates equal the decided value")
        .everything(move |view| {
            let estimate = |state: &State| state.own.flatten().map(|bit| 1 + Value::from(bit));
            let mut past = undecided(view.processes).filter(|state| state.phase >= phases);
            past.all(|state| view.history.decided.iter().all(|value| estimate(state) == Some(*value)))
        })
}

fn undecided(processes: Processes<'_, Until>) -> impl Iterator<Item = &State> {
    processes.states().filter_map(|(_, state)| state.as_ref())
}

/// Returns the votes that processes hold or that are in flight, each with its phase.
fn votes(view: View<'_, Until, Decisions>) -> impl Iterator<Item = (u64, Option<bool>)> {
    let held = undecided(view.processes).flat_map(|state| {
        let received = state.votes.iter().flat_map(|(phase, votes)| votes.iter().map(|vote| (*phase, *vote)));
        received.chain(state.own.map(|vote| (state.phase, vote)))
    });
    held.chain(view.messages.iter().filter_map(|sent| match sent.message {
        Message::Vote(phase, vote) => Some((phase, vote)),
        Message::Decided(_) => None,
    }))
}
