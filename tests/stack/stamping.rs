//! A Lamport clock around an actor: causes have smaller times than their effects.

use stateright::actor::Id;
use synod::check::check;
use synod::step::{Input, react, start};
use synod::system::{Limit, Network, Observation, Script, System};
use synod::time::stamping::{RESERVE, Stamping, Timed};
use synod_tests::Toy;

/// Indicates each request and sends it to process 1, which indicates it after a timeout.
fn relay() -> Stamping<Toy> {
    let toy = Toy::new().on_request(|turn, number| {
        turn.indicate(number);
        turn.send(1, number);
    });
    Stamping(toy.on_message(|turn, _, number| turn.arm(number, 1..1)).on_timeout(|turn, number| turn.indicate(number)))
}

#[test]
fn timestamps_respect_causality_despite_crashes() {
    let system = System::new([relay(), relay()])
        .network(Network::unordered().loss(Limit::Unlimited))
        .crash_recovery(2)
        .script(0, Script::at_any_time([1, 2]))
        .observing(Vec::new(), |told: &mut Vec<(Id, Timed<u8>)>, seen| {
            if let Observation::Indication { process, indication } = seen {
                told.push((*process, indication.clone()));
            }
        })
        .always("a cause is earlier")
        .history(|told| {
            told.split_last().is_none_or(|((process, last), before)| {
                let mut causes = before.iter().filter(|(at, earlier)| at == process || earlier.what == last.what);
                causes.all(|(_, cause)| cause.time < last.time)
            })
        })
        .sometimes("all is told, some of it after a restart")
        .history(|told| told.len() == 4 && told[3].1.time > RESERVE);
    check(&system).verified();
}

#[test]
fn one_write_is_enough_for_many_events() {
    let (actor, id) = (relay(), Id::from(0));
    let (state, _) = start(&actor, id, 2, &None).unwrap();
    let (state, first) = react(&actor, id, 2, &state, Input::Request(7)).unwrap();
    let (_, second) = react(&actor, id, 2, &state.unwrap(), Input::Request(8)).unwrap();
    assert_eq!((first.saved.map(|saved| saved.reserved), second.saved), (Some(2 + RESERVE), None));
    assert_eq!(second.sent, [(Id::from(1), Timed { time: 4, what: 8 })]);
}

#[test]
fn the_actor_recovers_with_what_it_has_saved() {
    let toy = Toy::new().on_start(|turn, stored| match stored {
        None => turn.save(&[7]),
        Some(stored) => turn.indicate(stored[0]),
    });
    let (actor, id) = (Stamping(toy), Id::from(0));
    let (_, first) = start(&actor, id, 1, &None).unwrap();
    assert_eq!(start(&actor, id, 1, &first.saved).unwrap().1.indications, [Timed { time: 1, what: 7 }]);
}
