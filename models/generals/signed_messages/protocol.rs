//! The refinement mapping to `tla/generals/SignedMessages.tla`.

use super::betrayed;
use crate::{Campaign, observed};
use stateright::actor::Id;
use synod::generals::signed_messages::SignedMessages;
use synod::signature::Ideal;
use synod::system::{Faults, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::State;

pub(super) fn suite() -> Suite {
    let check = |run, system| Conformance::new("SignedMessages", run, system, state);
    let one = check("MCSignedMessages", betrayed(3, 1, Faults::at_most(1), &[1, 2]));
    let two = check("MCSignedMessagesTwoTraitors", betrayed(4, 2, Faults::at_most(2), &[0, 1]));
    Suite::new().exhaustive(one.taking(872).besides("ticks, and ignored messages")).sample(two)
}

fn state(view: View<'_, SignedMessages<u8, Ideal>, Campaign>) -> State {
    let active = |id: Id| view.processes.get(id).state()?.as_ref();
    let all = || view.processes.iter().map(|(id, _)| active(id));
    let heard = all().map(|state| set(state.into_iter().flat_map(|state| &state.orders).copied().map(number)));
    let relevant = view.messages.iter().filter(|sent| {
        let is_new = active(sent.to).is_some_and(|it| it.orders.len() < 2 && !it.orders.contains(&sent.message.order));
        is_new && !view.history.traitors.contains(sent.from)
    });
    let messages = relevant.map(|sent| {
        let path = tuple(sent.message.signatures.iter().map(|(signer, _)| process(*signer)));
        record([("to", process(sent.to)), ("path", path), ("order", number(sent.message.order))])
    });
    let rounds = by_process(all().map(|state| number(state.map_or(0, |state| state.round))));
    let mut state = variables([("round", rounds), ("heard", by_process(heard)), ("msgs", set(messages))]);
    state.extend(observed(view.history));
    state
}
