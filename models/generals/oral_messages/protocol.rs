//! The refinement mapping to `tla/generals/OralMessages.tla`.

use super::betrayed;
use crate::{Campaign, ROUND, observed};
use stateright::actor::Id;
use synod::generals::oral_messages::OralMessages;
use synod::system::View;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::State;

pub(super) fn suite() -> Suite {
    let with_traitor = |id| Conformance::new("OralMessages", "MCOralMessages", betrayed(4, ROUND, id), state);
    Suite::new()
        .exhaustive(with_traitor(3).taking(10_125).besides("ticks, and ignored messages"))
        .sample(with_traitor(0))
}

fn state(view: View<'_, OralMessages<u8>, Campaign>) -> State {
    let active = |id: Id| view.processes.get(id).state()?.as_ref();
    let all = || view.processes.iter().map(|(id, _)| active(id));
    let path = |path: &[Id]| tuple(path.iter().copied().map(process));
    let heard = all().map(|state| {
        set(state.into_iter().flat_map(|state| &state.heard).map(|(along, order)| tuple([path(along), number(*order)])))
    });
    let relevant =
        view.messages.iter().filter(|it| !view.history.traitors.contains(it.from) && active(it.to).is_some());
    let messages = relevant.map(|sent| {
        let along = path(&[&sent.message.path[..], &[sent.from]].concat());
        record([("to", process(sent.to)), ("path", along), ("order", number(sent.message.order))])
    });
    let rounds = by_process(all().map(|state| number(state.map_or(0, |state| state.round))));
    let mut state = variables([("round", rounds), ("heard", by_process(heard)), ("msgs", set(messages))]);
    state.extend(observed(view.history));
    state
}
