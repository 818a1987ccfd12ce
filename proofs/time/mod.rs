//! Time.

use crate::choices::any_within;
use synod::stateright::actor::Id;
use synod::time::execution::Execution;

mod hybrid;
mod lamport;
mod lease;
mod ntp;
mod vector;

/// Returns an arbitrary execution. Calls `happens` for each event with its process and, for a receive event, the index
/// of the sending event.
fn any_run(processes: usize, events: usize, mut happens: impl FnMut(usize, Option<usize>)) -> Execution {
    let mut run = Execution::default();
    for event in 0..events {
        let process = any_within("process", 0..=processes - 1);
        let sent = any_within("message of event (the event itself: none)", 0..=event);
        let sent = (sent < event).then_some(sent);
        run.event(Id::from(process), sent);
        happens(process, sent);
    }
    run
}
