//! The systems of a long-running service: restarts, and faults that could slow it down.

use super::adversary::{batch, byzantine, votes};
use super::node::Disk;
use super::properties::{Model, system};
use super::{agreement_only, cluster, isolated_primary, nodes, safe, state_transfer, timely, without_timers};
use synod::by_hand::Process;
use synod::consensus::pbft::Timer;
use synod::consensus::pbft::message::{self, Content, Message, Operation, Signed};
use synod::consensus::replicated_log::Request;
use synod::signature::Ideal;
use synod::system::{Faults, Script};
use synod_testkit::view::Field;

pub fn backup_restart() -> Model {
    let system = agreement_only(without_timers(safe(nodes(4), 8))).crash_recovery(Faults::at_most(1).among([2]));
    byzantine(system, &[0], |id, to| {
        let commands = [&[][..], &[1], &[1, 2], &[2]][to];
        commands.iter().flat_map(|command| votes(id, 0, 1, batch(id, *command))).collect()
    })
}

pub fn client_restart(disk: Disk) -> Model {
    let mut nodes = cluster(1, 2);
    nodes[1].disk = disk;
    // An application that restarts may use a request ID again, but the history needs distinct ones.
    let requests = [1, 2].map(|command| Request::Propose { number: command.into(), command: Some(command) });
    without_timers(system(nodes, 8))
        .script(1, Script::at_any_time(requests))
        .crash_recovery(Faults::at_most(1).among([1]))
        .sometimes("both incarnations have a command applied")
        .processes(|all| all.states().any(|(_, state)| state.machine.0.len() == 2 && state.executed == 5))
}

pub fn pipelined_transfer() -> Model {
    state_transfer(3).assert_steps(|step| {
        if let Some((_, Message::Content(Content::Part(_)))) = step.message() {
            assert_ne!(step.sent().count(), 1, "the first part must open the window for both others");
        }
    })
}

pub fn reply_with_old_view() -> Model {
    byzantine(isolated_primary(), &[0], |_, to| {
        let mut alone = Process::new(cluster(1, 1).remove(0), 0, 2);
        let replies = alone.receive(1, Message::Request(batch(1.into(), 1).remove(0))).sent;
        replies.into_iter().filter(|_| to == 1).map(|(_, reply)| reply).collect()
    })
    .eventually_always("the client follows the view")
    .each_process(|id, process| {
        let follows = |state: Field<'_>| state.get("client.known_view").number() == state.get("view").number();
        id != 1.into() || process.state().is_some_and(|state| Field::inspect(state, &follows))
    })
}

pub fn oversized_request() -> Model {
    let mut nodes = nodes(4);
    nodes.iter_mut().for_each(|node| node.pbft = node.pbft.clone().max_request_operations(1));
    byzantine(agreement_only(without_timers(safe(nodes, 8))), &[3], |id, to| {
        let operations = [1, 2].map(|command| Operation::Apply(Some(command)));
        let request = |length| Signed::new(&Ideal(id), id, message::Request::new(1, operations[..length].to_vec()));
        (1..=2).filter(|_| to == 0).map(|length| Message::Request(request(length))).collect()
    })
    .always("no oversized request is applied")
    .processes(|all| all.states().all(|(_, state)| state.machine.0.len() <= 1))
}

pub fn isolated_backup() -> Model {
    timely(0)
        .filter_timers("only p3 reports its status", |id, timer| id == 3 || *timer != Timer::Status)
        .filter_messages("p3 gets only the pre-prepare, and sends nothing", |from, to, message| {
            from != 3 && (to != 3 || matches!(message, Message::PrePrepare(..)))
        })
        .always("no replica leaves a working view")
        .processes(|all| all.states().all(|(_, state)| state.view == 0))
}
