//! The systems of [`synod::broadcast::bracha`].

pub mod spec;

use crate::Payload;
use stateright::actor::Id;
use synod::broadcast::bracha::{Bracha, Message};
use synod::broadcast::{self, Broadcast};
use synod::event::others;
use synod::quorum::Byzantine;
use synod::system::{Faults, Observation, Script, System, View};
use synod_testkit::live::any_network;
use synod_testkit::view::Field;
use synod_testkit::{Algorithm, soak};

/// Returns the registry entry for Bracha's broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm::new("bracha")
        .family("broadcast")
        .summary("reliable broadcast despite Byzantine processes, which may include the sender")
        .cases(Systems::all())
        .conformance("Bracha.tla", spec::suite)
        .known_as("Bracha's Byzantine reliable broadcast", &["brb", "double-echo"])
        .view(crate::pictures::bracha)
}

systems! {
    /// the sender among four processes is Byzantine, and sends any message with either of two payloads
    byzantine_sender: verified(1_192_492, byzantine(system(4, 1), 0, |_, _| true).network(any_network())).slow();
    /// the Byzantine sender tells one process a different payload than the other two
    equivocation: verified(14_746, byzantine(system(4, 1), 0, SPLIT).network(any_network()));
    /// liveness of `equivocation`: if one correct process delivers, all do
    totality: verified(18_737, live(byzantine(system(4, 1), 0, SPLIT)));
    /// liveness: the sender is correct, and a Byzantine process sends any message with another payload
    byzantine_receiver: verified(22_126, byzantine_receiver());
    /// one of two correct processes broadcasts twice, and the second broadcast may complete first
    two_broadcasts: verified(183, two_broadcasts());
    /// three processes with the thresholds for f = 0: expects that a Byzantine sender splits the other two
    three_processes_disagree: violated(33, "consistency", 3, byzantine(system(3, 0), 0, SPLIT));
    /// three processes with the thresholds for f = 1: expects that a silent process blocks the other two
    three_processes_block: violated(7, "validity (liveness)", 4, validity(correct_sender(3)));
    /// seven processes, of which three broadcast twice, one is Byzantine and one crashes, with duplication
    soak: soak(soaked(7, 2).crash_stop(1));
    /// five processes, whose quorums of echoes exceed 2f+1
    soak_five_processes: soak(soaked(5, 1));
}

type Actor = Bracha<Payload>;
type Model = System<Actor, Delivered>;

/// The senders and payloads that each process has delivered, sorted.
type Delivered = Vec<Vec<(Id, Payload)>>;

/// Returns whether a Byzantine process may tell a payload to a receiver.
type Lies = fn(usize, Payload) -> bool;

const SPLIT: Lies = |to, payload| (to == 1) == (payload == 2);

fn system(n: usize, faulty: usize) -> Model {
    let quorums = Byzantine::new(n, faulty).expect("there are enough processes");
    System::new(vec![Bracha::new(quorums); n])
        .observing(vec![Vec::new(); n], |delivered: &mut Delivered, seen| {
            if let Observation::Indication { process, indication } = seen {
                let (own, message) = (&mut delivered[usize::from(*process)], (indication.sender, indication.payload));
                own.insert(own.partition_point(|other| *other < message), message);
            }
        })
        .always("consistency")
        .history(|delivered| {
            let has = |payload| delivered.iter().any(|own| own.contains(&(0.into(), payload)));
            !(has(1) && has(2))
        })
        .always("no duplication")
        .history(|delivered| delivered.iter().all(|own| own.is_sorted_by(|one, next| one < next)))
        .always("no creation")
        .everything(|view| {
            view.history.concat().iter().all(|&(sender, payload)| {
                let sender = view.processes.get(sender);
                !sender.is_up() || u16::from(payload) <= sender.asked
            })
        })
}

fn correct(view: View<'_, Actor, Delivered>) -> Vec<&Vec<(Id, Payload)>> {
    view.processes.states().map(|(id, _)| &view.history[usize::from(id)]).collect()
}

/// Process `id` may turn Byzantine, and send any kind of message about the first broadcast of process 0.
fn byzantine(system: Model, id: usize, lies: Lies) -> Model {
    let n = system.process_count();
    system
        .byzantine(Faults::at_most(1).among([id]), move |id| {
            let mut messages = Vec::new();
            for to in others(n, id) {
                for payload in (1..=2).filter(|payload| lies(to.into(), *payload)) {
                    let content = || broadcast::Message { sender: 0.into(), sequence: 0, payload };
                    messages
                        .extend([Message::Initial, Message::Echo, Message::Ready].map(|kind| (to, kind(content()))));
                }
            }
            messages
        })
        .sometimes("all correct processes deliver")
        .everything(|view| correct(view).iter().all(|own| !own.is_empty()))
}

/// Process 0 broadcasts, and the last of three or four processes does not follow the protocol.
/// The constructor refuses n = 3f. Its thresholds would be those of 3f+1 processes, of which one takes no part.
fn correct_sender(n: usize) -> Model {
    system(4, 1)
        .filter_messages(&format!("only the first {} processes receive messages", n - 1), move |_, to, _| to < n - 1)
        .script(0, Script::at_any_time([Broadcast(1)]))
}

fn byzantine_receiver() -> Model {
    validity(byzantine(correct_sender(4), 3, |_, payload| payload == 2))
}

fn validity(system: Model) -> Model {
    system.eventually_always("validity (liveness)").everything(|view| {
        view.processes.states().all(|(id, _)| {
            view.history[usize::from(id)].iter().filter(|it| it.0 == id).count()
                == usize::from(view.processes.get(id).asked)
        })
    })
}

fn live(system: Model) -> Model {
    validity(system)
        .eventually_always("totality (liveness)")
        .everything(|view| correct(view).is_sorted_by(|one, next| one == next))
}

fn soaked(n: usize, faulty: usize) -> Model {
    let system = live(byzantine(system(n, faulty), 0, |_, _| true)).network(soak::duplicating());
    let system = system.assert_steps(|step| {
        let (Some(before), after) = (step.before(), step.after()) else { return };
        if step.indications().next().is_some() {
            let [earlier, later] =
                [before, after].map(|it| Field::read(it, |state| state.get("pending").items().len()));
            assert_eq!(later + 1, earlier, "the votes for a delivered message must be discarded");
        }
        let sends_ready = step.sent().any(|(_, sent)| matches!(sent, Message::Ready(_)));
        assert!(!sends_ready || before != after, "a duplicate must cause no second `Ready`");
    });
    (1..=3).fold(system, broadcasting_twice).always("FIFO order").history(|delivered| is_fifo(delivered))
}

fn broadcasting_twice(system: Model, id: usize) -> Model {
    system.script(id, Script::at_any_time([Broadcast(1), Broadcast(2)]))
}

/// Process 0 is left out, because as a Byzantine sender it may start with either payload.
fn is_fifo(delivered: &[Vec<(Id, Payload)>]) -> bool {
    delivered.iter().all(|own| own.iter().all(|(sender, _)| *sender == 0.into() || own.contains(&(*sender, 1))))
}

fn two_broadcasts() -> Model {
    broadcasting_twice(live(system(2, 0)), 1)
        .always("FIFO order")
        .history(|delivered| is_fifo(delivered))
        // The history shows only which messages are delivered after a step.
        .assert_steps(|step| {
            let payloads = step.indications().map(|message| message.payload);
            assert!(payloads.is_sorted(), "a step must deliver its messages in FIFO order");
        })
        .sometimes("both broadcasts are delivered")
        .history(|delivered| delivered.iter().all(|own| own.len() == 2))
}
