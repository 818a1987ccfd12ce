//! Recordings of nodes that run a broadcast or a mutant of it, directly on the network or over perfect links.

use super::*;
use synod::broadcast::{Broadcast, Deliver, best_effort::BestEffort, causal::Causal, eager::Eager, uniform::Uniform};
use synod::event::{Data, Module};
use synod::link::perfect::PerfectLinks;
use synod::quorum::Majority;
use synod::runtime::Runnable;
use synod::stack::{Linked, Stack, linked};
use synod_mutants::wrong;
use synod_replay::broadcast::{alone, judges, over_links};

/// An actor that broadcasts words.
trait Talking: Runnable + Module<Request = Broadcast<String>, Indication = Deliver<String>> {}
impl<A: Runnable + Module<Request = Broadcast<String>, Indication = Deliver<String>>> Talking for A {}

fn say<A: Talking>(cluster: &Cluster<'_, A>, id: usize, word: &str) {
    cluster.request(id, Broadcast(word.to_string()));
}

/// Two of three nodes broadcast, one of them the same word twice. Then the third is killed, and they continue.
fn talk<A: Talking>(algorithm: &'static str, make: fn(usize) -> A, directory: &Path) {
    let mut cluster = Cluster::start(algorithm, make, directory);
    say(&cluster, 0, "tea");
    say(&cluster, 1, "milk");
    say(&cluster, 0, "tea");
    for id in 0..3 {
        let mut words: Vec<_> = (0..3).map(|_| cluster.told(id).payload).collect();
        words.sort();
        assert_eq!(words, ["milk", "tea", "tea"]);
    }
    cluster.kill(2);
    say(&cluster, 1, "coffee");
    assert_eq!([cluster.told(0).payload, cluster.told(1).payload], ["coffee", "coffee"]);
    cluster.shut_down();
}

fn on_links<A: Module>(actor: A) -> Linked<A> {
    linked(actor, PerfectLinks::new())
}

/// Returns the checker for a broadcast.
fn judge(algorithm: &str) -> Box<dyn Judge> {
    judges().into_iter().find(|judge| judge.algorithm() == algorithm).expect("each has one")
}

fn is_allowed_in<A: Talking>(judge: &dyn Judge, make: fn(usize) -> A, actions: &[&str]) {
    let directory = tempfile::tempdir().unwrap();
    talk(judge.algorithm(), make, directory.path());
    is_allowed(&judged(judge, directory.path()), actions);
}

#[test]
fn a_run_that_is_too_long_for_the_protocol_is_checked_to_its_end_against_the_problem() {
    let directory = tempfile::tempdir().unwrap();
    let cluster = Cluster::start("eager", |n| on_links(Eager::new(n)), directory.path());
    for number in 0..300 {
        say(&cluster, number % 3, &number.to_string());
        (0..3).for_each(|id| _ = cluster.told(id));
    }
    cluster.shut_down();
    assert_eq!(allowed_by("eager", directory.path()), ("Delivery", true));
}

#[test]
fn best_effort_broadcast_is_allowed_by_its_spec() {
    let actions = ["NextBroadcast", "NextDeliver"];
    is_allowed_in(&*judge("best_effort"), BestEffort::new, &actions);
    is_allowed_in(&*judge("best_effort"), |n| on_links(BestEffort::new(n)), &actions);
}

#[test]
fn eager_broadcast_is_allowed_by_its_spec() {
    let actions = ["NextBroadcast", "NextReceive"];
    is_allowed_in(&*judge("eager"), Eager::new, &actions);
    is_allowed_in(&*judge("eager"), |n| on_links(Eager::new(n)), &actions);
}

#[test]
fn uniform_broadcast_is_allowed_by_its_spec() {
    let actions = ["NextBroadcast", "NextReceive"];
    is_allowed_in(&*judge("uniform"), |n| Uniform::new(Majority::new(n)), &actions);
    is_allowed_in(&*judge("uniform"), |n| on_links(Uniform::new(Majority::new(n))), &actions);
}

#[test]
fn causal_order_is_allowed_by_its_spec() {
    let actions = ["NextBroadcast", "NextReceive"];
    is_allowed_in(&*judge("causal"), |n| Stack::new(Causal::new(), Eager::new(n)), &actions);
    is_allowed_in(&*judge("causal"), |n| Stack::new(Causal::new(), on_links(Eager::new(n))), &actions);
}

#[test]
fn rounds_of_paxos_are_allowed_by_their_spec() {
    is_allowed_in(
        &*judge("consensus_broadcast"),
        synod_models::broadcast::consensus_broadcast::over_links,
        &["NextDeliver"],
    );
}

/// One node broadcasts a word, and another delivers it.
fn one_word<A: Talking>(algorithm: &'static str, make: fn(usize) -> A, directory: &Path) {
    let cluster = Cluster::start(algorithm, make, directory);
    say(&cluster, 0, "tea");
    cluster.told(1);
    cluster.shut_down();
}

#[test]
fn a_mutant_that_skips_self_delivery_is_rejected() {
    use wrong::best_effort::sender_skips_itself::BestEffort;
    let directory = tempfile::tempdir().unwrap();
    one_word("best_effort", BestEffort::<String>::new, directory.path());
    let mutant = alone(
        "best_effort",
        BestEffort::new,
        BestEffort::new,
        wrong::best_effort::sender_skips_itself::spec::broadcasting,
    );
    is_refused(&judged(&mutant, directory.path()), "request", "Broadcast");
}

#[test]
fn a_mutant_that_does_not_relay_is_rejected() {
    use wrong::eager::relays_nothing::Eager;
    fn make<P: Data>(processes: usize) -> Linked<Eager<P>> {
        on_links(Eager::new(processes))
    }
    let directory = tempfile::tempdir().unwrap();
    one_word("eager", make, directory.path());
    let mutant = over_links("eager", make, make, Eager::new, wrong::eager::relays_nothing::spec::broadcasting);
    is_refused(&judged(&mutant, directory.path()), "deliver", "Receive");
}

#[test]
fn a_mutant_that_delivers_without_a_quorum_is_rejected() {
    use wrong::uniform::delivers_without_quorum::Uniform;
    fn make<P>(processes: usize) -> Uniform<P> {
        Uniform::new(Majority::new(processes))
    }
    let directory = tempfile::tempdir().unwrap();
    one_word("uniform", make, directory.path());
    let mutant = alone("uniform", make, make, wrong::uniform::delivers_without_quorum::spec::broadcasting);
    is_refused(&judged(&mutant, directory.path()), "request", "Broadcast");
}

#[test]
fn a_mutant_that_omits_dependencies_on_other_senders_is_rejected() {
    use wrong::causal::dependencies_omit_other_senders::{Causal, Clocked};
    fn make<P: Data>(processes: usize) -> Stack<Causal<P>, Eager<Clocked<P>>> {
        Stack::new(Causal::new(), Eager::new(processes))
    }
    let directory = tempfile::tempdir().unwrap();
    let cluster = Cluster::start("causal", make, directory.path());
    say(&cluster, 0, "tea?");
    cluster.told(1);
    say(&cluster, 1, "yes");
    cluster.told(2);
    cluster.shut_down();
    let mutant = alone("causal", make, make, wrong::causal::dependencies_omit_other_senders::spec::broadcasting);
    is_refused(&judged(&mutant, directory.path()), "request", "Broadcast");
}

#[test]
fn a_run_with_a_restart_is_checked_against_the_actor_only() {
    let directory = tempfile::tempdir().unwrap();
    let mut cluster = Cluster::start("eager", |n| on_links(Eager::new(n)), directory.path());
    say(&cluster, 0, "tea");
    cluster.told(2);
    cluster.kill(2);
    cluster.restart(2);
    say(&cluster, 0, "milk");
    cluster.told(2);
    cluster.shut_down();
    let reason = "a node restarted, but the specification assumes crash-stop failures";
    is_not_judged(&judged(&*judge("eager"), directory.path()), reason);
}
