//! The soak systems of Raft.

use super::responses::{self, Responses};
use super::steps::{self, Settings};
use super::{Known, Server, properties};
use synod::consensus::raft::Role;
use synod::system::{Processes, System};
use synod_testkit::soak;

systems! {
    /// five servers with different limits get every kind of request, with all features and all faults
    soak: soak(system(servers(), true));
    /// four servers that take a snapshot after almost every entry get every kind of request, with all faults
    soak_frequent_snapshots: soak(system(compacting(4), true));
    /// three such servers with a fixed membership apply many commands, and send long snapshots, with all faults
    soak_long_snapshots: soak(system(compacting(3), false).without_property(REMOVAL).without_property(DEPOSAL));
}

const REMOVAL: &str = "an initial voter is removed";
const DEPOSAL: &str = "a deposed leader has a pending membership change";

fn servers() -> Vec<Settings> {
    let base = Settings::default();
    vec![
        Settings { after: 3, inflight_messages: 3, ..base },
        Settings { after: 5, keep: 2, check_quorum: true, entries: 8, weight: 3, forwarded: 1, ..base },
        Settings { after: 4, keep: 1, inflight_messages: 4, message_bytes: 70, inflight_bytes: 100, ..base },
        Settings { after: 2, keep: 1, ahead: 2, check_quorum: true, ..base },
        Settings { after: 12, keep: 4, entries: 16, ..base },
    ]
}

fn compacting(count: usize) -> Vec<Settings> {
    servers().into_iter().zip([1, 2, 2, 1]).take(count).map(|(it, after)| Settings { after, keep: 0, ..it }).collect()
}

fn system(settings: Vec<Settings>, administers: bool) -> System<Server, Responses> {
    let servers = settings.iter().map(Settings::server).collect();
    let any = |is_so: fn(&Known) -> bool| move |p: Processes<'_, Server>| p.states().any(|(_, state)| is_so(state));
    soak::storing(properties::safe(responses::system(servers, administers, |state| (&state.machine, pending(state)))))
        .sending_early(Server::may_precede_save)
        .assert_steps(move |step| steps::check(step, &settings[usize::from(step.process())]))
        .eventually_always("all members catch up, and respond to their requests")
        .processes(is_settled)
        .sometimes(REMOVAL)
        .processes(any(|state| !state.configurations.at(state.commit).voters().contains(0.into())))
        .sometimes("a snapshot arrives in parts")
        .processes(any(|state| state.role == Role::Follower && state.arrival != Default::default()))
        .sometimes(DEPOSAL)
        .processes(any(|state| !state.is_leader() && state.reconfiguration.is_some()))
        .sometimes("a leader is elected in term 10 or later")
        .processes(any(|state| state.term() >= 10 && state.is_leader()))
}

fn pending(state: &Known) -> usize {
    state.proposals.len() + state.reads.len() + state.reconfiguration.iter().len() + state.handover.iter().len()
}

fn is_settled(all: Processes<'_, Server>) -> bool {
    all.states().filter(|(_, state)| state.is_leader()).any(|(_, leader)| {
        let configuration = leader.configurations.current();
        let waits_for_crashed_voter = |state: &Known| {
            let waiting = state.reconfiguration.as_ref().filter(|change| change.joint.is_none());
            waiting.is_some_and(|change| change.next.voters().iter().any(|id| !all.get(id).is_up()))
        };
        let mut members = configuration.members().iter().filter_map(|id| all.get(id).state());
        !configuration.is_joint()
            && members.all(|state| {
                state.commit == leader.durable.log.last().index
                    && pending(state) == usize::from(waits_for_crashed_voter(state))
            })
    })
}
