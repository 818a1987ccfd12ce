//! Process faults.

use super::case::{Case, case};
use stateright::actor::Id;
use synod::system::{Faults, Life, Limit, Network, Observation, ObservationOf, Script, System};
use synod_tests::{Toy, everything, is_in};

pub fn cases() -> Vec<Case> {
    let tables = [recoveries(), crashes_in_a_step(), messages_before_the_save(), omissions(), liars()];
    tables.into_iter().flatten().collect()
}

/// Returns `count` processes that do nothing.
fn idle(count: usize) -> System<Toy> {
    System::new((0..count).map(|_| Toy::new()))
}

/// Returns `count` idle processes that can crash and recover.
fn mortal(count: usize, faults: Faults) -> System<Toy> {
    idle(count).network(Network::unordered().loss(Limit::Unlimited)).crash_recovery(faults)
}

fn recoveries() -> Vec<Case> {
    let all_up =
        |system: System<Toy>| system.finally("all are up").processes(|p| p.states().count() == p.iter().count());
    vec![
        // Up, down, up again.
        case("a recovery that nobody promised", all_up(mortal(1, 1.into())), 3, 3).violated("all are up", 1),
        // No crash so far: all up. One: either down, or all up. Two: either, or both, down, or all up. Steps: 2; 2 for
        // each that is down and 2; 1 for each that is down, 2.
        case("two crashes", all_up(mortal(2, 2.into()).fair_recovery()), 8, 13).holds("all are up"),
        // As before without both down: 2; 1 each and 2; 1 each.
        case(
            "two crashes, one at the same time",
            all_up(mortal(2, Faults::at_most(2).at_once(1)).fair_recovery()),
            7,
            9,
        )
        .holds("all are up"),
        // Crashes are not counted: up or down each, and each can change.
        case("any number of crashes", all_up(mortal(2, Faults::unlimited()).fair_recovery()), 4, 9).holds("all are up"),
        case("crashes of one process alone", all_up(mortal(2, Faults::unlimited().among([0])).fair_recovery()), 2, 3)
            .holds("all are up"),
    ]
}

fn crashes_in_a_step() -> Vec<Case> {
    vec![
        // Initial; indicated; stopped, with or without the indication. Stopping before or during the step is the same.
        case(
            "a last indication that is lost",
            {
                let telling = Toy::new().on_request(|it, request| it.indicate(request));
                let system = System::new([telling]).crash_stop(1).script(0, Script::at_any_time([1]));
                let told = |told: &mut u8, seen: &ObservationOf<Toy>| {
                    *told += u8::from(matches!(seen, Observation::Indication { .. }));
                };
                let all = |view: synod::system::View<'_, Toy, u8>| {
                    !matches!(view.processes.get(0.into()).life, Life::Stopped) || *view.history == 1
                };
                system.observing(0, told).always("told before it stops").everything(all)
            },
            4,
            5,
        )
        .violated("told before it stops", 1),
    ]
}

/// A process saves its request and sends it to another. It may crash, and `sending_early` lets the message leave before
/// the save.
fn messages_before_the_save() -> Vec<Case> {
    let system = || {
        let telling = Toy::new().on_request(|it, request| {
            it.save(&[request]);
            it.send(1, request);
        });
        let system = System::new([telling, Toy::keeping()]).network(Network::unordered().loss(Limit::Unlimited));
        system.crash_recovery(Faults::at_most(1).among([0])).script(0, Script::at_any_time([1]))
    };
    let only_the_other_knows = |is_so: bool| {
        everything(move |view| {
            let heard = view.processes.get(1.into()).state().is_some_and(|kept| *kept == [1]);
            is_so == (heard && view.processes.get(0.into()).storage.is_none())
        })
    };
    vec![
        // Before the request: up, down, recovered. After it, with the message in flight or delivered: never crashed;
        // down or recovered with the save; down or recovered without it: 3 + 2 * 5. Steps before the request: request,
        // request with crash, crash; recovery; request. Deliveries: 5. Crashes: 2; recoveries: 2 * 2.
        case(
            "a message that leaves before the save",
            system().sending_early(|_, _| true).sometimes("only the other knows").that(only_the_other_knows(true)),
            13,
            17,
        )
        .reached("only the other knows", 2),
        // The first save must precede the send, so a crash without it leaves nothing in flight. Down and recovered
        // without the save are then 2 states, with no delivery.
        case(
            "a message that needs an earlier save",
            system()
                .sending_early(|durable, _| durable.is_some())
                .always("who tells knows")
                .that(only_the_other_knows(false)),
            11,
            14,
        )
        .holds("who tells knows"),
    ]
}

fn omissions() -> Vec<Case> {
    let two = |faults: Faults| {
        let actors = [Toy::sending([(1, 1), (1, 2)]), Toy::keeping_each_once(), Toy::new()];
        System::new(actors).omission(faults).finally("both").that(is_in(1, [1, 2]))
    };
    vec![
        // Like one loss, up to the first level with a quiescent state: one omitted, one delivered. Steps: 4 with both
        // in flight; 2 each with one delivered; 1 each with one omitted.
        case("an omission to send", two(Faults::at_most(1).among([0])), 8, 11).violated("both", 2),
        case("an omission to receive", two(Faults::at_most(1).among([1])), 8, 11).violated("both", 2),
        // Unlimited omissions are not steps, but no message of such a process is guaranteed to arrive.
        case("any number of omissions", two(Faults::unlimited().among([0])), 3, 3).violated("both", 0),
    ]
}

fn liars() -> Vec<Case> {
    let lies = |liar: Id| vec![(Id::from(1 - usize::from(liar)), 8)];
    let pair = || System::new([Toy::sending([(1, 1)]), Toy::keeping_each_once()]);
    vec![
        // A Byzantine sender's message need not arrive. The search ends after depth one.
        case(
            "nobody owes what a liar has sent",
            {
                let system = pair().byzantine(Faults::at_most(1).among([0]), lies);
                system
                    .finally("the 1 arrives")
                    .processes(|p| p.get(1.into()).state().is_none_or(|kept| kept.contains(&1)))
            },
            5,
            6,
        )
        .violated("the 1 arrives", 1),
        case("two, one at the same time", idle(2).byzantine(Faults::at_most(2).at_once(1), |_| Vec::new()), 3, 3),
    ]
}
