//! The systems of [`synod::replication::chain`].

pub mod spec;

use super::primary_backup::properties::{Member, in_views, members, served, settling};
use super::random_views;
use super::restarts::restarting;
use super::scenarios;
use super::views::{Host, READERS, THREE, TWO, changing, stopping};
use stateright::actor::Actor;
use synod::event::Data;
use synod::link::{fair_loss::FairLossLinks, fifo_link::FifoLinks, perfect::PerfectLinks};
use synod::replication::chain::{Chain, Link};
use synod::replication::primary_backup::{MessageOf, State};
use synod::replication::view::View;
use synod::stack::Stack;
use synod::system::System;
use synod_models_common::register::journal::Journal;
use synod_models_common::register::{Atomic, properties::live};
use synod_testkit::Algorithm;

/// Returns the registry entry for chain replication.
pub fn algorithm() -> Algorithm {
    Algorithm::new("chain")
        .family("replication")
        .summary("chain replication: commands flow from head to tail, which responds; views are external")
        .cases(Systems::all())
        .conformance("Chain.tla", spec::suite)
        .known_as("chain replication", &["chain-replication"])
        .view(|p| crate::pictures::member(p, ["head", "middle", "tail"]))
}

systems! {
    /// two members, either of which may crash; two writes and two reads
    one_of_two_members_crashes: verified(5_483, settled(stopping(process, copy, TWO)));
    /// three members, any two of which may crash; one write and two reads
    two_of_three_members_crash: verified(28_101, settled(stopping(process, copy, THREE)));
    /// two live members swap roles, and the client joins as a third
    roles_swap_and_member_joins: verified(18_682, settled(changing(process, &[&[1, 0, 2]], TWO)));
    /// a live member that serves no reads is removed from the view, and rejoins
    removed_member_rejoins: verified(6_904, settled(changing(process, &[&[1], &[1, 0]], READERS)));
    /// the tail restarts, is removed, and joins an older view through a retransmission
    tail_restarts_in_stale_view: verified(12_180, safe(restarting(over_links(), &[&[0, 1]])));
    /// a client has two open writes while the members swap roles
    pipelined: verified(5_209, settled(scenarios::pipelined(process)));
    /// the members swap roles and swap back, so that one view change overtakes another
    overlapping_view_changes: verified(5_149, settled(scenarios::overtaken(process)));
    /// a new member gets up to three chunks, in a transfer that the next view may interrupt; then it leads
    state_transfer: verified(421, settled(scenarios::transfer(process)));
    /// a client restarts twice with an open call, and its next call completes
    client_restarts: verified(940, settled(scenarios::client_restarts(process)));
    /// the head restarts, gets its replica back and leads again, and all calls complete
    head_restarts: verified(419, settled(scenarios::member_restarts(process)));
    /// a view whose head has lost its replica does not begin, and the next view completes all calls
    new_head_has_no_state: verified(236, settled(scenarios::empty_leader(process)));
    /// a restarted tail of three members is removed before it learns of that, and serves no stale read
    restarted_tail_removed: verified(288, settled(scenarios::removed_reader(process, &[0, 1, 2])));
    /// a live tail is removed from the view: expects that it serves a stale read
    removed_tail_stale_read: violated(423, "atomicity", 6, safe(changing(process, &[&[0]], READERS)));
    /// either of two members may crash: under fairness, every request gets a response
    crash_liveness: verified(5_483, safe(live(stopping(process, copy, TWO))));
    /// up to four members in random views serve four clients, with restarts, over lossy links
    soak: soak(soaked());
}

type Process = Stack<Chain<Journal>, FairLossLinks<MessageOf<Journal>>>;

/// Adds all invariants of chain replication.
fn safe<A: Host<Member = State<Journal, Link>>, H: Data>(system: System<A, H>) -> System<A, H> {
    in_views(system)
        .always("a tail's updates are on all current and later members")
        .processes(|all| tails_are_propagated(&members(all)))
}

fn tails_are_propagated(all: &[Member<Link>]) -> bool {
    all.iter().filter(|(id, state)| state.view.members.last() == Some(id)).all(|(_, tail)| {
        let later = all.iter().filter(|(_, other)| other.view.number >= tail.view.number);
        served(tail).is_none_or(|commands| {
            later.filter_map(|(_, other)| served(other)).all(|theirs| theirs.starts_with(commands))
        })
    })
}

fn settled<A: Host<Member = State<Journal, Link>>, H: Data>(system: System<A, H>) -> System<A, H> {
    settling(safe(system))
}

fn copy(state: &<Process as Actor>::State) -> Option<&Journal> {
    state.layer.replica.as_ref().map(|replica| &replica.machine)
}

fn process(processes: usize, view: View) -> Process {
    Stack::new(
        Chain::new(processes, view, Journal::default()).expect("the members are processes"),
        FairLossLinks::new(),
    )
}

fn over_links() -> Stack<Chain<Journal>, FifoLinks<MessageOf<Journal>>> {
    let layer = Chain::new(2, View::new(0, [0, 1]), Journal::default()).expect("the members are processes");
    Stack::new(layer, PerfectLinks::new().max_inflight_messages(1).in_order())
}

fn soaked() -> System<random_views::Process<Stack<Chain<Journal>, FifoLinks<MessageOf<Journal>>>>, Atomic> {
    let layer = Chain::new(random_views::PROCESSES, random_views::first(), Journal::default());
    let layer = layer.expect("the members are processes").max_pending_requests(random_views::WINDOW);
    let member = Stack::new(layer, PerfectLinks::new().in_order());
    // Any number of writes can overtake a slow read, and their outputs are kept while it is the client's oldest call.
    settled(random_views::system(member, |view| view.members[view.members.len() - 1]))
        .without_property("a replica discards the outputs of completed calls")
}
