//! The refinement mapping to `tla/broadcast/Bracha.tla`.

use super::{Actor, Delivered, Lies, Model, SPLIT, byzantine, correct_sender, system};
use stateright::actor::Id;
use synod::broadcast::bracha::Message;
use synod::system::View;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::live::any_network;
use tla_eval::State;

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let check = |run, faulty: usize, system: Model| {
        Conformance::new("Bracha", run, system.network(any_network()), move |view| state(view, faulty.into()))
            .one_after_another(&["echoed", "ready", "delivered"])
    };
    let unseen = "votes that reach no threshold";
    let sender = |lies: Lies| check("MCBracha", 0, byzantine(system(4, 1), 0, lies));
    let receiver = |lies: Lies| check("MCBrachaCorrectSender", 3, byzantine(correct_sender(4), 3, lies));
    Suite::in_full_view(sender(SPLIT).taking(58).besides(unseen), sender(|_, _| true)).and(Suite::in_full_view(
        receiver(|to, payload| (to, payload) == (1, 1)).taking(38).besides(unseen),
        receiver(|_, _| true),
    ))
}

fn state(view: View<'_, Actor, Delivered>, faulty: Id) -> State {
    let mut sets = [(); 4].map(|()| vec![Vec::new(); view.processes.count()]);
    let [initial, echoed, ready, delivered] = &mut sets;
    for sent in view.messages.iter() {
        let from = usize::from(sent.from);
        match &sent.message {
            Message::Initial(content) => initial[from].push(number(content.payload)),
            Message::Echo(content) => echoed[from].push(number(content.payload)),
            Message::Ready(content) => ready[from].push(number(content.payload)),
            other => panic!("the specification has no {other:?}"),
        }
    }
    for (id, own) in view.history.iter().enumerate() {
        delivered[id].extend(own.iter().map(|(_, payload)| number(*payload)));
    }
    let [initial, echoed, ready, delivered] = sets.map(|mut sets| {
        sets[usize::from(faulty)].clear();
        by_process(sets.into_iter().map(set))
    });
    variables([("initial", initial), ("echoed", echoed), ("ready", ready), ("delivered", delivered)])
}
