//! The systems of [`synod::mutex::token`].

use super::{Visits, entry_eventually, runs, system, tracked, visiting};
use synod::mutex::Place;
use synod::mutex::token::Token;
use synod::stateright::actor::Id;
use synod::system::{Faults, System};
use synod_testkit::Algorithm;

mod spec;

/// Returns the registry entry for token ring mutual exclusion.
pub fn algorithm() -> Algorithm {
    Algorithm::new("token")
        .family("mutex")
        .summary("token ring mutual exclusion: the holder of a circulating token may enter")
        .cases(Systems::all())
        .conformance("TokenMutex.tla", spec::suite)
        .known_as("token ring mutual exclusion", &["token-ring"])
        .view(|p| {
            let has_token = !p.get("token").is_empty();
            let token = Vec::from_iter(has_token.then(|| ("●".to_string(), 1)));
            crate::pictures::contender(p, if has_token { "token holder" } else { "peer" }).log("token", token, &[])
        })
}

/// The state count of `three_processes`. A process that is not inside has not requested the lock, waits, or has left.
///
/// - The token is in flight to one of three processes: 3 · 3³.
/// - It is idle at one of three, which is not waiting: 3 · 2 · 3².
/// - One of three is inside: 3 · 3².
const THREE_ENTER: u64 = 3 * 27 + 3 * 2 * 9 + 3 * 9;

systems! {
    /// three processes enter the critical section once each; the state count is derived by hand
    three_processes: verified(THREE_ENTER, runs::visits(checked(&[0, 1, 2]), [1, 1, 1]));
    /// liveness of `three_processes`: every waiting process eventually enters, although the token never stops
    /// circulating
    liveness: verified(THREE_ENTER, runs::visits(entry_eventually(checked(&[0, 1, 2])), [1, 1, 1]));
    /// two processes enter the critical section twice each
    repeated_requests: verified(150, runs::visits(entry_eventually(checked(&[0, 1, 2])), [0, 2, 2]));
    /// invalid requests do no harm
    invalid_requests: verified(96, runs::nonsense(checked(&[0, 1])));
    /// any process may crash: mutual exclusion still holds
    crash: verified(517, runs::visits(checked(&[0, 1, 2]), [1, 1, 1]).crash_stop(3));
    /// the token holder crashes: expects that no other process enters the critical section
    lost_token_blocks_entry: violated(
        33, "starvation freedom (liveness)", 2,
        runs::visits(entry_eventually(checked(&[0, 1, 2])), [0, 1, 0]).crash_stop(Faults::at_most(1).among([0])),
    );
    /// two tokens, as when a delayed token is regenerated: expects two processes in the critical section
    two_tokens_break_exclusion: violated(30, "mutual exclusion", 2, runs::visits(system(of_two_minds()), [1, 1, 0]));
    /// the ring is not in ID order, and its first member is not process 0
    ring_not_in_id_order: verified(450, runs::visits(entry_eventually(checked(&[2, 1, 0])), [2, 1, 2]));
    /// a process waits while the holder leaves and requests the lock again: the waiting process enters first
    no_overtaking: verified(58, runs::not_overtaken(runs::visits(checked(&[0, 1, 2]), [2, 1, 0]), 1, 0, 2));
    /// a single process passes the token to itself
    one_process: verified(
        5,
        visiting(entry_eventually(checked(&[0])), 0, 2)
            .sometimes("the process enters the critical section twice").history(|visits| visits.number == Some(1)),
    );
    /// five processes enter ten times each, and two may crash
    soak: soak(runs::soak(checked(&[3, 0, 4, 1, 2])));
}

fn group(n: usize) -> Vec<Token> {
    vec![Token::new(n); n]
}

fn checked(ring: &[usize]) -> System<Token, Visits> {
    let ring = Vec::from_iter(ring.iter().copied().map(Id::from));
    tracked(system(vec![Token::in_ring(ring.clone()); ring.len()]), |state| state.visitor)
        .always("there is one token, unless a crash has destroyed it")
        .everything(|view| {
            let held = view.processes.states().filter(|(_, state)| state.token.is_some()).count();
            let tokens = held + view.messages.count();
            tokens == 1 || tokens == 0 && !view.history.stopped.is_empty()
        })
        .always("the holder has the token, and a waiting process does not")
        .processes(|all| {
            let mut active = all.states().filter(|(_, state)| state.visitor.place != Place::Outside);
            active.all(|(_, state)| state.token.is_some() == (state.visitor.place == Place::Inside))
        })
        .always("the token follows the ring")
        .messages(move |messages| {
            let links = || ring.iter().zip(ring.iter().cycle().skip(1));
            messages.iter().all(|pass| links().any(|link| link == (&pass.from, &pass.to)))
        })
}

/// Returns three processes, the second of which believes that it is the first of the ring.
fn of_two_minds() -> Vec<Token> {
    vec![Token::new(3), Token::in_ring([1, 2, 0].map(Id::from)), Token::new(3)]
}
