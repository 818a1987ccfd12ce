//! The systems of [`synod::mutex::token`].

use super::{entry_eventually, runs, spec, system};
use crate::Algorithm;
use crate::conformance::Suite;
use synod::mutex::token::Token;
use synod::stateright::actor::Id;
use synod::system::{Faults, Network};

/// Returns the registry entry for token ring mutual exclusion.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "token",
        family: "mutex",
        summary: "token ring mutual exclusion: the holder of a circulating token may enter",
        spec: "Mutex.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

/// The states of `three_enter`. Each process has not asked yet, waits, or has left, if it is not inside.
///
/// - The token is under way to one of three: 3 · 3³.
/// - It rests at one of three, which does not wait: 3 · 2 · 3².
/// - One of three is inside: 3 · 3².
const THREE_ENTER: u64 = 3 * 27 + 3 * 2 * 9 + 3 * 9;

systems! {
    /// three processes enter the critical section once each; the state count is derived by hand
    three_enter: verified(THREE_ENTER, runs::visits(system(group(3)), [1, 1, 1]));
    /// liveness of `three_enter`: every waiting process eventually enters, although the token never stops circulating
    eventually: verified(THREE_ENTER, runs::visits(entry_eventually(system(group(3))), [1, 1, 1]));
    /// two processes enter the critical section twice each
    again: verified(150, runs::visits(entry_eventually(system(group(3))), [0, 2, 2]));
    /// invalid requests do no harm
    nonsense: verified(96, runs::nonsense(system(group(2))));
    /// any process may crash: mutual exclusion still holds
    stops: verified(517, runs::visits(system(group(3)), [1, 1, 1]).crash_stop(3));
    /// the token holder crashes: expects that no other process enters the critical section
    token_lost: violated(
        33, "entry eventually", 2,
        runs::visits(entry_eventually(system(group(3))), [0, 1, 0]).crash_stop(Faults::at_most(1).among([0])),
    );
    /// two tokens, as when a delayed token is regenerated: expects two processes in the critical section
    two_tokens: violated(30, "mutual exclusion", 2, runs::visits(system(of_two_minds()), [1, 1, 0]));
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    spec::suite(group, Network::unordered(), 48, "the token goes round")
}

fn group(n: usize) -> Vec<Token> {
    vec![Token::new(n); n]
}

/// Three processes, of which the second takes itself for the first of the ring.
fn of_two_minds() -> Vec<Token> {
    vec![Token::new(3), Token::in_ring([1, 2, 0].map(Id::from)), Token::new(3)]
}
