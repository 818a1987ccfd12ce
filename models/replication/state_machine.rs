//! The systems of [`synod::replication::state_machine`].

use synod::broadcast::best_effort::BestEffort;
use synod::broadcast::causal::Causal;
use synod::broadcast::eager::Eager;
use synod::broadcast::raft_broadcast::RaftBroadcast;
use synod::broadcast::sequencer::Sequencer;
use synod::broadcast::{Broadcast, Deliver};
use synod::consensus::raft::Role;
use synod::replication::state_machine::StateMachineReplication;
use synod::stack::Stack;
use synod::system::{Faults, Limit, Network, Observation, Processes, Script, System};
use synod_models_common::broadcast::{Broadcasting, Payload, delivery};
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::soak;
use synod_testkit::view::Picture;

/// Returns the registry entry for state machine replication.
pub fn algorithm() -> Algorithm {
    Algorithm::new("state_machine")
        .family("replication")
        .summary("state machine replication (SMR): every replica applies every command")
        .cases(Systems::all())
        .cases(super::nondeterminism::Systems::all())
        .conformance("Delivery.tla", suite)
        .known_as(
            "state machine replication (SMR)",
            &["smr", "state-machine-replication", "active-replication", "active"],
        )
        .view(|p| Picture::new("replica").rows(p, &["machine=layer"]))
}

systems! {
    /// list appends over total order broadcast
    appends_in_total_order: verified(92, two_commands(copies(append, Sequencer::new(3))));
    /// replies to earlier messages, over causal broadcast
    replies_in_causal_order: verified(84, conversation(copies(reply, Stack::new(Causal::new(), BestEffort::new(3)))));
    /// additions over an unordered reliable broadcast
    sums_over_reliable_broadcast: verified(1_828, two_commands(copies(sum, Eager::new(3))));
    /// list appends over Raft; a process restarts and rebuilds its replica in the same order
    restarts: verified(1_106, restarts());
    /// a command is given twice, at a replica that is not empty at first; each output has its sender
    outputs_match_senders: verified(322, outputs());
    /// list appends in causal (or any weaker) order: expects that two replicas have the same elements in different
    /// orders
    causal_order_appends_diverge: violated(
        101, "replicas converge", 9,
        conversation(copies(append, Stack::new(Causal::new(), BestEffort::new(3)))),
    );
    /// replies over an unordered broadcast: expects that a reply arrives before the original message and is dropped
    unordered_replies_diverge: violated(
        73, "replicas converge", 9, conversation(copies(reply, BestEffort::new(3))),
    );
    /// additions over best-effort broadcast: expects that a command reaches only some replicas
    best_effort_sums_diverge: violated(
        55, "replicas converge", 4, two_commands(copies(sum, BestEffort::new(3))),
    );
    /// three replicas on Raft append ten commands each, with all faults
    soak: soak(soaked());
}

/// Returns the checks of conformance to the specification of total order broadcast. The state machine is a list that
/// outputs each appended command, and each output counts as a delivery.
pub fn suite() -> Suite {
    delivery::sequenced(|processes| {
        vec![Stack::new(StateMachineReplication::new(List::new(), append), Sequencer::new(processes)); processes]
    })
}

/// The state of the state machines. Each command's output is the command itself.
type List = Vec<Payload>;
type Machine = fn(&mut List, &Payload) -> Payload;

/// Appends to the list.
fn append(list: &mut List, command: &Payload) -> Payload {
    list.push(*command);
    *command
}

/// Keeps a sum.
fn sum(list: &mut List, command: &Payload) -> Payload {
    let sum = list.pop().unwrap_or(0);
    list.push(sum + command);
    *command
}

const QUESTION: Payload = 2;
const REPLY: Payload = 3;

/// Keeps the commands sorted, so that their order does not matter, but drops a reply that precedes its question.
fn reply(list: &mut List, command: &Payload) -> Payload {
    if *command != REPLY || list.contains(&QUESTION) {
        list.push(*command);
        list.sort_unstable();
    }
    *command
}

type Replica<B> = Stack<StateMachineReplication<List, Payload, Payload>, B>;

/// Builds three replicas over `below`, and asserts that from some point on all live replicas are equal.
fn copies<B: Broadcasting + Clone>(apply: Machine, below: B) -> System<Replica<B>> {
    let of = |processes: Processes<'_, Replica<B>>| -> Vec<List> {
        processes.states().map(|(_, state)| state.layer.clone()).collect()
    };
    System::new(vec![Stack::new(StateMachineReplication::new(List::new(), apply), below); 3])
        .eventually_always("replicas converge")
        .processes(move |processes| of(processes).windows(2).all(|two| two[0] == two[1]))
        .sometimes("one replica lags behind another")
        .processes(move |processes| of(processes).windows(2).any(|two| two[0] != two[1]))
}

/// Two processes submit one command each, and any one process may crash.
fn two_commands<B: Broadcasting>(system: System<Replica<B>>) -> System<Replica<B>> {
    let system = system.crash_stop(Faults::at_most(1).among([1, 2]));
    let command = |command| Script::at_any_time([Broadcast(command)]);
    system.script(1, command(QUESTION)).script(2, command(4))
}

/// One process asks a question. Another submits an unrelated command, and replies once it has received the question. No
/// process crashes, so every broadcast has agreement.
fn conversation<B: Broadcasting>(system: System<Replica<B>>) -> System<Replica<B>> {
    let hears = |_: &Broadcast<Payload>, heard: &Deliver<Payload>| heard.payload == QUESTION;
    system
        .script(1, Script::at_any_time([Broadcast(QUESTION)]))
        .script(2, Script::in_turn([Broadcast(4), Broadcast(REPLY)], hears))
}

/// Process 0 gives two commands, and process 1 restarts.
fn restarts() -> System<Replica<RaftBroadcast<Payload>>> {
    System::new(vec![Stack::new(StateMachineReplication::new(List::new(), append), RaftBroadcast::new(2)); 2])
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .firings(1)
        .crash_recovery(Faults::at_most(1).among([1]))
        .script(0, Script::at_any_time([Broadcast(1), Broadcast(2)]))
        .explore_while("only process 0 is a candidate")
        .processes(|processes| {
            let mut others = processes.states().filter(|(id, _)| usize::from(*id) != 0);
            others.all(|(_, state)| !matches!(state.below.role, Role::PreCandidate { .. }))
        })
        .always("each replica has applied a prefix of the commands")
        .processes(|processes| processes.states().all(|(_, state)| [1, 2].starts_with(&state.layer)))
        .sometimes("the restarted replica has both commands")
        .everything(|view| {
            view.spent.crashes > 0 && view.processes.states().filter(|(_, state)| state.layer.len() == 2).count() == 2
        })
}

/// Process 1 adds 1 twice, and process 2 adds 4. Each command outputs the new sum.
fn outputs() -> System<Replica<Sequencer<Payload>>, [Vec<Deliver<Payload>>; 3]> {
    const FIRST: Payload = 8;
    let add: Machine = |list, command| {
        list[0] += command;
        list[0]
    };
    let is_correct = |outputs: &Vec<Deliver<Payload>>| {
        let before = [FIRST].into_iter().chain(outputs.iter().map(|output| output.payload));
        outputs.iter().zip(before).all(|(output, sum)| output.payload == sum + [0, 1, 4][usize::from(output.sender)])
    };
    let are_complete = |all: &[Vec<Deliver<Payload>>; 3]| all.iter().all(|outputs| outputs.len() == 3);
    System::new(vec![Stack::new(StateMachineReplication::new(vec![FIRST], add), Sequencer::new(3)); 3])
        .script(1, Script::at_any_time([Broadcast(1), Broadcast(1)]))
        .script(2, Script::at_any_time([Broadcast(4)]))
        .observing(Default::default(), |outputs: &mut [Vec<_>; 3], seen| {
            if let Observation::Indication { process, indication } = seen {
                outputs[usize::from(*process)].push(indication.clone());
            }
        })
        .always("each output is that of its sender's command")
        .history(move |all| all.iter().all(is_correct))
        .always("the replicas have the same outputs in the same order")
        .history(|all| all.iter().all(|one| all.iter().all(|other| one.starts_with(other) || other.starts_with(one))))
        .eventually_always("every command has an output at every replica")
        .history(are_complete)
        .sometimes("all commands are applied")
        .history(are_complete)
}

/// The table of [`synod::replication`], cell by cell.
fn soaked() -> System<Replica<RaftBroadcast<Payload>>> {
    let commands = |id| Script::at_any_time((10 * id as Payload..).take(10).map(Broadcast));
    soak::scripted(soak::restarting(copies(append, RaftBroadcast::new(3))).crash_stop(1), commands)
        .always("each replica is a prefix of the longest")
        .processes(|all| {
            let lists = || all.states().map(|(_, state)| &state.layer);
            lists().max().is_none_or(|longest| lists().all(|list| longest.starts_with(list)))
        })
        .eventually_always("every command is applied")
        .processes(|all| all.states().all(|(_, state)| state.below.proposals.is_empty()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use synod::check::{Verdict, check};
    use synod::stack::{Layer, Outputs};
    use synod::stateright::actor::Id;

    /// A set of bits that merges what is delivered, and is broadcast again whenever it has grown.
    #[derive(Clone)]
    struct Merging;

    impl Layer for Merging {
        type Request = Broadcast<Payload>;
        type Indication = Deliver<Payload>;
        type RequestBelow = Broadcast<Payload>;
        type IndicationBelow = Deliver<Payload>;
        type State = Payload;
        type Storage = ();
        type Timer = ();
        type Random = ();

        fn on_start(&self, _: Id, _: Option<&()>, _: &mut Outputs<Self>) -> Payload {
            0
        }

        fn on_request(&self, me: Id, set: &mut Payload, Broadcast(more): Self::Request, out: &mut Outputs<Self>) {
            if more & !*set != 0 {
                *set |= more;
                out.request(Broadcast(*set));
                out.indicate(Deliver { sender: me, payload: *set });
            }
        }

        fn on_indication(&self, me: Id, set: &mut Payload, other: Deliver<Payload>, out: &mut Outputs<Self>) {
            self.on_request(me, set, Broadcast(other.payload), out);
        }
    }

    fn replace(list: &mut List, set: &Payload) -> Payload {
        *list = vec![*set];
        *set
    }

    fn converges<B: Broadcasting>(system: System<Replica<B>>) -> bool {
        let report = check(&system.crash_stop(Faults::at_most(1).among([1]))).run();
        let converges = report.verdict == Verdict::Verified;
        assert!(converges || report.property("replicas converge").verdict == Verdict::Violated, "{report}");
        converges
    }

    /// Returns whether lists, replies, sums and merged sets converge over a broadcast whose sender may crash. Each case
    /// has three broadcasts.
    fn column<B: Broadcasting + Clone>(below: B) -> [bool; 4] {
        let machines: [Machine; 3] = [append, reply, sum];
        let [lists, replies, sums] = machines.map(|machine| converges(conversation(copies(machine, below.clone()))));
        let sets = copies(replace, Stack::new(Merging, below)).script(1, Script::at_any_time([Broadcast(QUESTION)]));
        [lists, replies, sums, converges(sets)]
    }

    #[test]
    fn each_stronger_broadcast_makes_one_more_state_machine_converge() {
        assert_eq!(column(BestEffort::new(3)), [false, false, false, true]);
        assert_eq!(column(Eager::new(3)), [false, false, true, true]);
        assert_eq!(column(Stack::new(Causal::new(), Eager::new(3))), [false, true, true, true]);
        assert_eq!(column(Sequencer::new(3)), [true, true, true, true]);
    }

    #[test]
    fn concurrent_changes_merge_on_the_weakest_broadcast() {
        assert!(converges(two_commands(copies(replace, Stack::new(Merging, BestEffort::new(3))))));
    }
}
