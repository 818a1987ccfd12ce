//! A verdict does not depend on the seed of a hash map.

use stateright::Expectation;
use stateright::actor::{self, Actor, ActorModel, Id, Out};
use stateright::util::HashableHashSet;
use std::borrow::Cow;
use std::collections::HashSet;
use synod::check::{Subject, check};
use synod::event::{Emit, Event};
use synod::system::{Network, Script, System};
use synod_tests::Toy;

type Set = HashableHashSet<u8>;

/// Creates a set when it starts, fills it on request, and sends it to process 1, which keeps what `pick` returns.
#[derive(Clone)]
struct Collector {
    pick: fn(&Set) -> Option<u8>,
}

impl Actor for Collector {
    type Msg = Event<u16, (), Set>;
    type State = (Set, Option<u8>);
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Self::State {
        (Set::new(), None)
    }

    fn on_msg(&self, _: Id, state: &mut Cow<Self::State>, _: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(0) => out.wire(1.into(), state.0.clone()),
            Event::Request(number @ 1..3) => _ = state.to_mut().0.insert(number as u8),
            Event::Wire(set) => state.to_mut().1 = (self.pick)(&set),
            _ => {}
        }
    }
}

/// Each check misses it with a probability of about 2^-32.
#[track_caller]
fn assert_refused(subject: &impl Subject) {
    for threads in [1, 2].repeat(10) {
        let refused = check(subject).threads(threads).try_run().unwrap_err();
        assert!(refused.why.contains("not deterministic"), "{refused}");
    }
}

#[test]
fn the_order_of_a_set_from_an_earlier_step_is_detected() {
    let system = |pick| System::new(vec![Collector { pick }; 2]).script(0, Script::at_any_time((0..600).rev()));
    let first = system(|set| set.iter().copied().next());
    assert_refused(&first);
    assert_refused(&first.always("not 1").processes(|all| all.states().all(|(_, state)| state.1 != Some(1))));
    let report = check(&system(|set| set.iter().copied().min())).verified();
    assert!(report.to_string().contains("whatever the order of a hash map"), "{report}");
}

fn broadcasting(messages: [(usize, u8); 2]) -> [Toy; 3] {
    let send =
        move |it: &mut synod_tests::Turn<'_>, _| HashSet::from(messages).iter().for_each(|(to, m)| it.send(*to, *m));
    [Toy::new().on_start(send), Toy::keeping(), Toy::keeping()]
}

#[test]
fn the_order_of_sends_matters_only_within_a_fifo_channel() {
    let system = |messages, network| System::new(broadcasting(messages)).network(network);
    check(&system([(1, 1), (1, 2)], Network::unordered())).unique_states(5).verified();
    check(&system([(1, 1), (2, 2)], Network::fifo())).unique_states(4).verified();
    assert_refused(&system([(1, 1), (1, 2)], Network::fifo()));
}

#[test]
fn the_order_of_sends_matters_to_a_model_only_if_its_history_keeps_it() {
    let model = || {
        ActorModel::new((), 0)
            .actors(broadcasting([(1, 1), (2, 2)]))
            .init_network(actor::Network::new_unordered_nonduplicating([]))
            .property(Expectation::Always, "true", |_, _| true)
    };
    check(&model().record_msg_out(|(), count, _| Some(count + 1))).unique_states(4).verified();
    assert_refused(&model().record_msg_out(|(), _, sent| Some(usize::from(sent.dst))));
}
