//! Recordings of nodes that run only perfect links, or a mutant of them.

use super::*;
use stateright::actor::Id;
use synod::event::Module;
use synod::link::perfect::PerfectLinks;
use synod::link::{Deliver, Send};
use synod::runtime::Runnable;
use synod_mutants::wrong::perfect::incarnation_not_saved;
use synod_replay::Actor;
use synod_replay::perfect::{hold, judge, number};

trait Linking: Runnable + Module<Request = Send<String>, Indication = Deliver<String>> {}
impl<A: Runnable + Module<Request = Send<String>, Indication = Deliver<String>>> Linking for A {}

fn send<A: Linking>(cluster: &Cluster<'_, A>, from: usize, to: usize, message: &str) {
    cluster.request(from, Send { to: Id::from(to), message: message.to_string() });
    assert_eq!(cluster.told(to), Deliver { from: Id::from(from), message: message.to_string() });
}

/// The nodes send to each other, and one is killed and restarts.
fn with_a_crash<A: Linking>(make: fn(usize) -> A, directory: &Path) {
    let mut cluster = Cluster::start("perfect", make, directory);
    send(&cluster, 0, 1, "tea");
    send(&cluster, 1, 2, "milk");
    cluster.kill(1);
    cluster.restart(1);
    send(&cluster, 1, 0, "tea");
    cluster.shut_down();
}

#[test]
fn a_three_node_run_conforms_to_the_spec() {
    let directory = tempfile::tempdir().unwrap();
    with_a_crash(|_| PerfectLinks::new(), directory.path());
    let actions = ["NextSend", "NextReceive", "NextAcknowledge", "NextCrash", "NextRecover"];
    is_allowed(&judged(&judge(), directory.path()), &actions);
}

#[test]
fn a_mutant_that_does_not_save_its_incarnation_is_rejected() {
    fn make<M>(_: usize) -> incarnation_not_saved::PerfectLinks<M> {
        incarnation_not_saved::PerfectLinks::new()
    }
    let directory = tempfile::tempdir().unwrap();
    with_a_crash(make, directory.path());
    let mutant = Actor::new("perfect", make)
        .with_numbered_spec(make, number, |run| hold(incarnation_not_saved::spec::sending, make, run));
    is_refused(&judged(&mutant, directory.path()), "recover", "Recover");
}
