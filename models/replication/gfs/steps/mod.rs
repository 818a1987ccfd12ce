//! Assertions on single steps, which notice damage before a client does.

mod client;
mod master;
mod rounds;
mod server;

use super::hosts::Wire;
use super::{Process, Setup};
use synod::replication::gfs::Message;
use synod::stack::Either::{First, Second};
use synod::stateright::actor::Id;
use synod::system::LocalStep;

type Step<'a> = LocalStep<'a, Process>;

/// With `has_timeouts`, all timers of the master and the clients can expire.
pub(super) fn check(step: &Step<'_>, setup: Setup, has_timeouts: bool) {
    match (step.before(), step.after()) {
        (Some(First(before)), First(after)) => {
            master::check(step, before, after, setup, has_timeouts);
            rounds::check(step, before, after, setup);
        }
        (Some(Second(First(before))), Second(First(after))) => server::check(step, before, after, setup),
        (Some(Second(Second(before))), Second(Second(after))) => {
            client::check(step, before, after, setup, has_timeouts);
        }
        _ => {}
    }
}

fn sent<'a>(step: &Step<'a>) -> impl Iterator<Item = &'a Message> + use<'a> {
    step.sent().filter_map(|(_, wire)| if let Wire::Control(message) = wire { Some(message) } else { None })
}

fn sends(step: &Step<'_>, is_wanted: &dyn Fn(&Message) -> bool) -> bool {
    sent(step).any(is_wanted)
}

fn received<'a>(step: &Step<'a>) -> Option<(Id, &'a Message)> {
    if let (from, Wire::Control(message)) = step.message()? { Some((from, message)) } else { None }
}
