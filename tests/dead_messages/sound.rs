//! Whenever the checker accepts a declaration, the reduced search finds what the full search finds.

use super::{Epochs, FIRST_WINS, Message, State, Table, is_earlier};
use stateright::actor::Id;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use synod::check::{Refused, Report, Verdict, Walks, check};
use synod::random::Random;
use synod::system::{Envelope, Faults, Limit, Network, Process, Spent, System};

pub type Toy = System<Epochs, u8>;

/// States without their messages.
type Projections = BTreeSet<(Vec<Process<Epochs>>, u8, Spent)>;

/// The report of a search, with the states that it reached and the quiescent ones among them.
type Found = (Report, [Projections; 2]);

fn search(system: Toy) -> Result<Found, Refused> {
    let found = Arc::new(Mutex::new([Projections::new(), Projections::new()]));
    let collect = |claim: synod::system::PropertyBuilder<Epochs, u8>, which: usize| {
        let found = found.clone();
        claim.everything(move |view| {
            let processes = view.processes.iter().map(|(_, process)| process.clone()).collect();
            found.lock().unwrap()[which].insert((processes, *view.history, *view.spent));
            true
        })
    };
    let system = collect(collect(system.sometimes_each_fault().always("reached"), 0).finally("quiescent"), 1);
    let report = check(&system).threads(1).try_run()?;
    Ok((report, found.lock().unwrap().clone()))
}

pub fn table(random: &mut Random) -> Table {
    let mut below = |bound| random.below(bound) as u8;
    [(); 3].map(|()| [(); 2].map(|()| (below(2) == 0).then(|| (below(3), Some(below(3)).filter(|kind| *kind < 2)))))
}

/// Returns a protocol in each environment in which dead messages can be dropped.
pub fn environments(actor: &Epochs, askers: usize) -> Vec<Toy> {
    let on = |network| actor.clone().system(askers).network(network);
    let retransmitting = |network| Epochs { retransmits: true, ..actor.clone() }.system(askers).network(network);
    let (perfect, lossy) = (Network::unordered, || Network::unordered().loss(Limit::Unlimited));
    let (n, all) = (actor.processes, || Faults::at_most(1));
    let lies = move |sender: Id| Vec::from_iter(synod::event::others(n, sender).map(|to| (to, (1, 1))));
    vec![
        on(perfect()),
        on(perfect().loss(1)),
        on(perfect().duplication(1)),
        on(perfect()).omission(all()),
        on(perfect()).crash_stop(all()),
        on(perfect().duplication(Limit::Unlimited)).crash_stop(all()),
        on(lossy()).crash_recovery(all()).fair_recovery(),
        on(lossy().duplication(Limit::Unlimited)).crash_recovery(all()),
        on(perfect()).byzantine(all(), lies),
        retransmitting(perfect().copies(1)),
        retransmitting(perfect().fair_loss().copies(1)),
        retransmitting(perfect().fair_loss().duplication(Limit::Unlimited)),
    ]
}

fn verdicts(report: &Report) -> Vec<(&'static str, Verdict, Option<usize>)> {
    report.properties.iter().map(|property| (property.name, property.verdict, property.steps)).collect()
}

#[test]
fn accepted_declarations_lose_nothing() {
    let (mut reduced, mut refused, mut guessed) = (0, 0, 0);
    for seed in 0..24 {
        let random = &mut Random::new(seed);
        let actor = Epochs::new(2, table(random));
        let partitioned = actor.clone().system(2).network(Network::unordered().partition([0], [1]));
        for (environment, system) in environments(&actor, 2).into_iter().chain([partitioned]).enumerate() {
            let (full, states) = search(system.clone().without_reduction()).unwrap();
            let mut compare = |(report, found): Found| {
                assert_eq!(verdicts(&report), verdicts(&full), "seed {seed}, environment {environment}");
                assert!(found == states, "seed {seed}, environment {environment}");
                reduced += usize::from(report.unique < full.unique);
            };
            compare(search(system.clone()).unwrap());
            compare(search(system.clone().dead_messages(is_earlier)).unwrap());
            // This is sound only if the phase ignores the kind, and so does every phase that follows in the epoch.
            let (phase, kind) = (random.below(3) as u8, random.below(2) as u8);
            let guess = move |state: &State, sent: &Envelope<Message>| {
                is_earlier(state, sent) || (state.phase, sent.message) == (phase, (state.epoch, kind))
            };
            match search(system.dead_messages(guess)) {
                Ok(found) => {
                    guessed += 1;
                    compare(found);
                }
                Err(refusal) => {
                    assert!(refusal.why.contains("is unsound") && refusal.trace.is_some(), "{refusal}");
                    refused += 1;
                }
            }
        }
    }
    assert!(reduced > 200 && refused > 50 && guessed > 50, "{reduced} reduced, {refused} refused, {guessed} guessed");
}

#[test]
fn symmetry_counts_the_same_states_and_refuses_the_same_declarations() {
    let (mut accepted, mut refused) = (0, 0);
    for seed in 0..6 {
        let random = &mut Random::new(seed);
        for system in environments(&Epochs::new(3, table(random)), 1) {
            let (phase, kind) = (random.below(3) as u8, random.below(2) as u8);
            let system =
                system.dead_messages(move |state, sent| (state.epoch, state.phase, sent.message.1) == (1, phase, kind));
            let alone = check(&system).try_run().map(|report| u128::from(report.unique));
            let classes = check(&system.interchangeable(1..3)).try_run().map(|report| report.orbits.unwrap());
            assert_eq!(alone.as_ref().ok(), classes.as_ref().ok(), "seed {seed}");
            *(if alone.is_ok() { &mut accepted } else { &mut refused }) += 1;
        }
    }
    assert!(accepted > 10 && refused > 10, "{accepted} accepted, {refused} refused");
}

#[test]
fn the_count_does_not_depend_on_threads() {
    let system = Epochs::new(3, FIRST_WINS).system(3).dead_messages(is_earlier);
    let count = check(&system).threads(1).verified().unique;
    assert!(count < check(&system.clone().without_reduction()).verified().unique);
    for threads in [2, 4] {
        check(&system).threads(threads).unique_states(count).verified();
        let report = check(&system.clone().interchangeable(0..3)).threads(threads).verified();
        assert_eq!(report.orbits, Some(count.into()));
    }
}

#[test]
fn a_counterexample_is_a_run_of_the_original_system() {
    let system = Epochs::new(3, FIRST_WINS).system(3).always("epochs stay below 3");
    let system = system.processes(|processes| processes.states().all(|(_, state)| state.epoch < 3));
    let trace = |system: &Toy| check(system).violates("epochs stay below 3", 5).properties[0].trace.clone().unwrap();
    let reduced = system.clone().dead_messages(is_earlier);
    // The final state of a trace lists the messages in flight, so it has the dead ones too.
    assert_eq!(trace(&reduced), trace(&system));
    assert_eq!(trace(&reduced.clone().interchangeable(0..3)), trace(&system));
    assert_eq!(check(&reduced).walk(Walks { seed: 1, count: 200, steps: 20 }).verdict, Verdict::Violated);
}

#[test]
fn a_dead_message_can_still_use_up_a_budget() {
    // Process 0 is in epoch 1 and ignores every reply, so losing one changes only the budget.
    let replies: Table = [[None, Some((1, Some(0)))], [None; 2], [None; 2]];
    let system = Epochs::new(2, replies).system(1).network(Network::unordered().loss(2));
    let system =
        system.sometimes("two losses and a reply").everything(|view| view.spent.losses == 2 && *view.history != 0);
    check(&system.dead_messages(|state, sent| state.epoch == 1 && sent.message.1 == 0)).verified();
}

#[test]
fn the_declaration_is_evaluated_once_for_each_pair() {
    let pairs = Arc::new(Mutex::new(Vec::new()));
    let record = pairs.clone();
    let system = Epochs::new(3, FIRST_WINS).system(0).script(0, synod::system::Script::at_any_time([(), ()]));
    let system = system.dead_messages(move |state, sent| {
        record.lock().unwrap().push((state.clone(), sent.clone()));
        is_earlier(state, sent)
    });
    let report = check(&system).threads(1).verified();
    let pairs = pairs.lock().unwrap();
    assert_eq!(pairs.len(), BTreeSet::from_iter(pairs.iter()).len());
    assert!(report.assumptions.contains(&"dead messages are dropped".to_string()), "{report}");
}
