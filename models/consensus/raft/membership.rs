//! Membership changes by joint consensus.

use super::asked::answered_eventually;
use super::catching_up::beside_a_learner;
use super::check_quorum::careful;
use super::live::{DELAY, first_leads, in_step, in_turn};
use super::outcomes::{Outcomes, keeping};
use super::{
    FIRST, IN_TURN, Journal, Known, Server, Standing, THREE_TURNS, contested, decided_by_others, following, properties,
    without_earlier_terms, without_retransmission,
};
use synod::consensus::raft::{Configuration, Indication, Raft, Refusal, Request};
use synod::quorum::ProcessSet;
use synod::stateright::actor::Id;
use synod::system::{Faults, Processes, Script, System, View, processes};

systems! {
    /// a single server adds two voters (candidates: 0)
    add_two_voters: verified(1_244, one_becomes_three());
    /// a joining server may learn the membership only from snapshots; one server crashes and recovers (candidates: 0,
    /// 0)
    add_voter_by_snapshot: verified(1_125, one_becomes_two_by_a_snapshot(compacting_each_entry()));
    /// two new voters replace the only one, and an old and a new voter campaign during the change (candidates: 0, 0 and
    /// 1)
    replace_all_voters: verified(24_829, disjoint_voters());
    /// a membership change removes the leader (candidates: 0)
    remove_leader: verified(29_662, three_become_two(members(3, &[0, 1, 2])));
    /// one server crashes and recovers during the membership change (candidates: 0)
    remove_leader_with_restart: verified(328_311, three_become_two_with_a_crash());
    /// another server campaigns during the membership change (candidates: 0, 1)
    remove_leader_with_election: verified(49_364, three_become_two_in_two_terms());
    /// another server campaigns during the membership change, and one server crashes and recovers (candidates: 0, 1)
    remove_leader_election_and_restart:
        verified(4_878_789, three_become_two_in_two_terms_with_a_crash()).slow();
    /// a server with an empty log replaces a voter (candidates: 0)
    replace_voter: verified(148_226, one_of_three_is_replaced(members(4, &[0, 1, 2])));
    /// one server crashes and recovers during the membership change (candidates: 0)
    replace_voter_with_restart: verified(2_028_709, one_of_three_is_replaced_with_a_crash()).slow();
    /// another server campaigns during the membership change (candidates: 0, 1)
    replace_voter_with_election: verified(23_095_394, one_of_three_is_replaced_in_two_terms()).slow();
    /// a voter and its replacement both campaign, each with the latest configuration in its own log (candidates: 0, 2
    /// and 3)
    old_and_new_voter_campaign: verified(837_545, rivals_in_a_change(members(4, &[0, 1, 2]))).slow();
    /// two of four voters lead in turn and each starts to remove a server; then the first leads again (candidates: 0,
    /// 1, 0)
    reconfigurations_by_two_leaders: verified(362_156, changes_of_two_leaders(members(4, &[0, 1, 2, 3]))).slow();
    /// synchronous; the leader is being removed and may crash, and its successor completes the change (candidates: any)
    leader_crashes_in_reconfiguration: verified(10_310, a_change_ends(first_leads(members(3, &[0, 1, 2]))));
    /// synchronous; the leader receives membership changes, some of which it must reject (candidates: 0)
    rejected_reconfigurations: verified(63_546, changes_refused(in_turn(members(3, &[0, 1]))));
    /// synchronous; the leader of two servers is being removed and may step down before the other learns of the change;
    /// a leader is eventually elected again (candidates: any)
    removed_leader_must_campaign: verified(10_011, a_removed_leader_is_needed(two_of_which_one_is_removed()));
    /// synchronous; a joining voter may crash; expected violation: the change may never complete (candidates: any)
    new_voter_crash_blocks_change: violated(230, "a requested membership change terminates", 4, a_newcomer_stops());
    /// a follower restarts with a configuration in its log, and gets a delayed snapshot from before it (candidates: 0)
    late_snapshot_during_change: verified(1_612, late_snapshot());
    /// a deposed leader learns at once that its change and its successor's are committed (candidates: 0, 1)
    two_changes_in_one_batch: verified(1_526, two_changes_in_one_batch());
}

pub(super) fn voters(voters: &[usize]) -> Configuration {
    let voters = voters.iter().map(|id| Id::from(*id)).collect::<ProcessSet>();
    Configuration::new(voters).expect("there are voters")
}

/// Returns the servers of a cluster with these initial voters.
pub(super) fn members(servers: usize, first: &[usize]) -> Vec<Server> {
    vec![Raft::new(voters(first), Journal::default()).max_message_entries(2).max_inflight_messages(1); servers]
}

/// A server receives a request to change the voters.
fn asking(system: System<Server, Outcomes>, server: usize, to: &[usize]) -> System<Server, Outcomes> {
    system.script(
        server,
        Script::at_any_time([Request::Reconfigure { number: server as u64, configuration: voters(to) }]),
    )
}

/// Selects the responses to a membership change: it is complete, or it was withdrawn because the leader changed.
fn is_read(indication: &Indication<usize>) -> bool {
    matches!(indication, Indication::Reconfigured { .. } | Indication::Refused { reason: Refusal::Withdrawn, .. })
}

fn is_done(outcomes: &Outcomes) -> bool {
    outcomes.any(|outcome| matches!(outcome, Indication::Reconfigured { .. }))
}

/// The first server receives a request to change the voters.
fn changing(servers: Vec<Server>, to: &[usize], standing: Standing) -> System<Server, Outcomes> {
    let system = asking(keeping(servers, is_read), 0, to).firings(1);
    let to = voters(to);
    contested(system, standing)
        .sometimes("a joint configuration is in force")
        .processes(|p| p.states().any(|(_, state)| state.configurations.current().is_joint()))
        .sometimes("the membership change completes")
        .history(is_done)
        .sometimes("all new voters commit the new configuration")
        .processes(move |p| {
            let knowing = p.states().filter(|(_, state)| commits(state, to)).map(|(id, _)| id);
            to.voters().is_subset(knowing.collect())
        })
}

/// Returns `true` if the server knows that this configuration is committed.
fn commits(state: &Known, configuration: Configuration) -> bool {
    state.configurations.current() == configuration && state.configurations.index() <= state.commit
}

/// Returns the term of the entry with the server's current configuration, or 0 if the log has no such entry.
fn configured_in(state: &Known) -> u64 {
    state.durable.log.term_at(state.configurations.index()).unwrap_or(0)
}

fn one_becomes_three() -> System<Server, Outcomes> {
    changing(members(3, &[0]), &[0, 1, 2], FIRST)
}

/// Returns a sole voter and a joining server, which take a snapshot after each entry.
fn compacting_each_entry() -> Vec<Server> {
    members(2, &[0]).into_iter().map(|server| server.snapshots(1, 0)).collect()
}

/// The joining server may receive a snapshot in place of each configuration entry, and either server may recover its
/// membership from a snapshot.
fn one_becomes_two_by_a_snapshot(servers: Vec<Server>) -> System<Server, Outcomes> {
    let joint = |state: &Known| {
        let snapshot = state.durable.snapshot.as_ref();
        snapshot.is_some_and(|snapshot| snapshot.header.configuration.is_joint())
    };
    recovering(changing(servers, &[0, 1], &[&[0], &[0]]).firings(2))
        .sometimes("a snapshot holds the joint configuration")
        .processes(move |p| p.get(Id::from(1)).state().is_some_and(joint))
}

/// No majority of the old voters is a majority of the new ones, so both halves of a joint quorum are needed.
fn disjoint_voters() -> System<Server, Outcomes> {
    let system = changing(careful(members(3, &[0])), &[1, 2], &[&[0], &[0, 1]]).firings(3);
    let is_elected =
        |state: &Known| state.is_leader() && state.term() == 2 && state.configurations.current().is_joint();
    without_retransmission(system)
        .sometimes("old and new voters elect a leader")
        .processes(move |p| p.states().any(|(_, state)| is_elected(state)))
}

/// The leader is removed.
fn three_become_two(servers: Vec<Server>) -> System<Server, Outcomes> {
    steps_down(changing(servers, &[1, 2], FIRST))
}

/// The leader is removed, and one server crashes and recovers.
fn three_become_two_with_a_crash() -> System<Server, Outcomes> {
    recovering(three_become_two(members(3, &[0, 1, 2])))
}

/// The leader is removed, and another server campaigns during the change.
fn three_become_two_in_two_terms() -> System<Server, Outcomes> {
    let system = steps_down(changing(members(3, &[0, 1, 2]), &[1, 2], IN_TURN));
    between(without_earlier_terms(system))
}

/// Like [`three_become_two_in_two_terms`], and one server crashes and recovers.
fn three_become_two_in_two_terms_with_a_crash() -> System<Server, Outcomes> {
    recovering(between(steps_down(changing(members(3, &[0, 1, 2]), &[1, 2], IN_TURN))))
}

/// A server with an empty log replaces a voter.
fn one_of_three_is_replaced(servers: Vec<Server>) -> System<Server, Outcomes> {
    changing(servers, &[0, 1, 3], FIRST)
}

/// Like [`one_of_three_is_replaced`], and one server crashes and recovers.
fn one_of_three_is_replaced_with_a_crash() -> System<Server, Outcomes> {
    recovering(one_of_three_is_replaced(members(4, &[0, 1, 2])))
}

/// A server replaces a voter, and another voter campaigns during the change.
fn one_of_three_is_replaced_in_two_terms() -> System<Server, Outcomes> {
    between(changing(members(4, &[0, 1, 2]), &[0, 1, 3], IN_TURN))
}

/// A server replaces a voter, and both campaign in the next term, each with the latest configuration that it has
/// received. A server that has received none of the change casts the deciding vote.
fn rivals_in_a_change(servers: Vec<Server>) -> System<Server, Outcomes> {
    let system = asking(keeping(servers, is_read), 0, &[0, 1, 3]).firings(1);
    let system = following(contested(system, &[&[0], &[2, 3]]), &[&[], &[], &[0], &[0]]);
    let elected_by = |configuration: Configuration| {
        move |p: Processes<'_, Server>| {
            let mut leaders = p.states().filter(|(_, state)| state.is_leader() && state.term() == 2);
            leaders.any(|(_, state)| state.configurations.current() == configuration && configured_in(state) < 2)
        }
    };
    let (old, new) = (voters(&[0, 1, 2]), voters(&[0, 1, 3]));
    properties::rivals(system)
        .sometimes("old voters elect a leader during the change")
        .processes(move |p| elected_by(old)(p) && p.states().any(|(_, state)| state.configurations.current() != old))
        .sometimes("old and new voters elect a leader")
        .processes(elected_by(old.towards(new).expect("neither is joint")))
        .sometimes("new voters elect a leader")
        .processes(elected_by(new))
}

/// One server crashes, perhaps in the middle of the change, and recovers.
fn recovering(system: System<Server, Outcomes>) -> System<Server, Outcomes> {
    system
        .crash_recovery(1)
        .sometimes("a server recovers in a joint configuration")
        .processes(|p| {
            let joint = |state: &Known| state.configurations.current().is_joint();
            p.states().any(|(_, state)| state.durable.incarnation == 2 && state.leader.is_none() && joint(state))
        })
        .sometimes("a recovery, and the membership change completes")
        .everything(|view: View<'_, Server, Outcomes>| {
            is_done(view.history) && view.processes.states().any(|(_, state)| state.durable.incarnation == 2)
        })
}

fn steps_down(system: System<Server, Outcomes>) -> System<Server, Outcomes> {
    system.sometimes("a removed leader steps down").everything(|view: View<'_, Server, Outcomes>| {
        let first = view.processes.get(Id::from(0)).state();
        is_done(view.history) && first.is_some_and(|state| !state.is_leader() && state.term() == 1)
    })
}

/// The leader changes during the membership change.
fn between(system: System<Server, Outcomes>) -> System<Server, Outcomes> {
    let goes_on = |state: &Known| {
        let began = state.durable.log.get(2).is_some_and(|entry| entry.term == 1);
        began && state.is_leader() && state.term() == 2 && state.configurations.at(2).is_joint()
    };
    properties::leader_of(system, 2)
        .sometimes("the membership change is refused")
        .history(|outcomes: &Outcomes| outcomes.any(|outcome| matches!(outcome, Indication::Refused { .. })))
        .sometimes("a new leader continues a membership change")
        .processes(move |p| p.states().any(|(_, state)| goes_on(state)))
}

/// Two of four voters lead in turn, and each starts to remove a server; then the first leads again. Neither waits for
/// an entry of its own term to commit, and none commits: each leader reaches only one other server, which is not a
/// majority.
fn changes_of_two_leaders(servers: Vec<Server>) -> System<Server, Outcomes> {
    let system = asking(asking(keeping(servers, is_read), 0, &[0, 2, 3]), 1, &[0, 1, 2]);
    let system = properties::safe_without_a_commit(contested(system, THREE_TURNS)).firings(2);
    let system = following(system, &[&[], &[], &[1], &[0]]);
    let system = decided_by_others(system).explore_while("the leader of the first term is not heard").processes(|p| {
        p.states().all(|(id, state)| state.term() > 1 || state.leader.is_none_or(|leader| leader == id))
    });
    properties::leader_of(system, 3).sometimes("two changes have begun").processes(|p| {
        let joint = p.stored().filter(|(_, durable)| durable.log.last().index == 2);
        joint.map(|(_, durable)| durable.log.last().term).collect::<std::collections::BTreeSet<_>>().len() == 2
    })
}

/// Synchronous. The leader is being removed, and may crash during the change.
fn a_change_ends(servers: Vec<Server>) -> System<Server, Outcomes> {
    let system = asking(keeping(servers, is_read), 0, &[1, 2]).crash_stop(Faults::at_most(1).among([0]));
    ending(in_step(system))
        .sometimes("a later leader completes the membership change")
        .everything(|view: View<'_, Server, Outcomes>| {
            let has_ended = |state: &Known| commits(state, voters(&[1, 2])) && configured_in(state) > 1;
            view.processes.states().filter(|(_, state)| has_ended(state)).count() == 2 && !is_done(view.history)
        })
        .sometimes("the membership change completes")
        .history(is_done)
}

/// Synchronous. The leader is asked to add a third voter, to return to the current two, to adopt a joint configuration,
/// to demote the other voter and, during that change, to have two voters again. The follower receives the demotion
/// request too.
fn changes_refused(servers: Vec<Server>) -> System<Server, Outcomes> {
    let only = |id: usize| [Id::from(id)].into_iter().collect::<ProcessSet>();
    let one = Configuration::with_learners(only(0), only(1)).expect("the learner does not vote");
    let two = voters(&[0, 1]);
    let joint = two.towards(one).expect("neither is joint");
    let change = |(number, configuration)| Request::Reconfigure { number, configuration };
    let refused = |number, reason| Indication::Refused { number, reason };
    let outcomes = [
        refused(1, Refusal::Withdrawn),
        Indication::Reconfigured { number: 2 },
        refused(3, Refusal::Changing),
        Indication::Reconfigured { number: 4 },
        refused(5, Refusal::Changing),
        refused(6, Refusal::NotLeader { leader: Id::from(0) }),
    ];
    let requests = [(1, voters(&[0, 1, 2])), (2, two), (3, joint), (4, one), (5, two)];
    let system = keeping(servers, |_| true)
        .script(0, Script::at_any_time(requests.map(change)))
        .script(1, Script::at_any_time([(6, one)].map(change)));
    answered_eventually(in_step(system))
        .sometimes("each membership change gets the expected response")
        .history(move |Outcomes { told, .. }| told.values().eq(&outcomes))
}

/// Returns two servers with CheckQuorum, whose leader sends one heartbeat before each quorum check.
fn two_of_which_one_is_removed() -> Vec<Server> {
    let servers = careful(first_leads(members(2, &[0, 1])));
    servers.into_iter().map(|server| server.heartbeat_interval(6 * DELAY)).collect()
}

/// Figure 4.6 of Ongaro's dissertation, in a synchronous system. The leader of two servers is being removed, and steps
/// down when it gets no responses, perhaps before the other learns of the change. Then only the removed server can win
/// an election.
fn a_removed_leader_is_needed(servers: Vec<Server>) -> System<Server, Outcomes> {
    let leads = |p: Processes<'_, Server>| p.states().any(|(_, state)| state.is_leader());
    let system = asking(keeping(servers, is_read), 0, &[1]).omission(Faults::at_most(2).among([0]));
    in_step(system)
        .leads_to("a leader is elected again", processes(move |p| !leads(p)), processes(leads))
        .sometimes("a removed server is elected")
        .processes(|p| {
            let first = p.get(Id::from(0)).state();
            first.is_some_and(|state| {
                let is_removed = state.configurations.current() == voters(&[1]);
                state.is_leader() && is_removed && configured_in(state) < state.term()
            })
        })
}

/// A new voter must catch up first. A crashed one never does, so the change waits for it or for another change.
fn a_newcomer_stops() -> System<Server, Outcomes> {
    let system = asking(keeping(first_leads(members(2, &[0])), is_read), 0, &[0, 1]);
    ending(in_step(system.crash_stop(Faults::at_most(1).among([1]))))
}

fn ending(system: System<Server, Outcomes>) -> System<Server, Outcomes> {
    let is_changing = |state: &Known| {
        let configurations = &state.configurations;
        state.reconfiguration.is_some() || configurations.current().is_joint() || configurations.index() > state.commit
    };
    system.leads_to(
        "a requested membership change terminates",
        processes(move |p| p.states().any(|(_, state)| is_changing(state))),
        processes(move |p| !p.states().any(|(_, state)| is_changing(state))),
    )
}

fn late_snapshot() -> System<Server, Outcomes> {
    let mut servers = beside_a_learner();
    servers[0] = servers[0].clone().snapshots(1, 0);
    changing(servers, &[0, 1], FIRST).firings(2).crash_recovery(Faults::at_most(1).among([1]))
}

fn two_changes_in_one_batch() -> System<Server, Outcomes> {
    let servers = members(3, &[0, 1, 2]).into_iter().map(|server| server.max_message_entries(8)).collect();
    let demoted = Configuration::with_learners(voters(&[1, 2]).voters(), ProcessSet::all(1)).expect("0 does not vote");
    let first = Script::at_any_time([Request::Reconfigure { number: 0, configuration: demoted }]);
    let system = asking(keeping(servers, is_read).script(0, first), 1, &[0, 1, 2]).firings(1);
    without_earlier_terms(without_retransmission(following(contested(system, IN_TURN), &[&[1], &[0], &[1]])))
        .always("a change that commits is not withdrawn")
        .history(|outcomes| !outcomes.any(|outcome| matches!(outcome, Indication::Refused { .. })))
        .sometimes("both changes complete")
        .history(|outcomes| outcomes.told.len() == 2)
        .explore_while("the successor inherits the joint configuration")
        .processes(|p| p.get(1.into()).state().is_some_and(|it| it.term() < 2 || it.durable.log.term_at(2) == Some(1)))
}
