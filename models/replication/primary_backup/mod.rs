//! The systems of [`synod::replication::primary_backup`].

mod arbitration;
mod failover;
pub mod properties;
pub mod spec;

use super::random_views;
use super::restarts::restarting;
use super::scenarios;
use super::views::{Host, READERS, THREE, TWO, changing, stopping};
use properties::{safe, settling};
use stateright::actor::Actor;
use synod::event::Data;
use synod::link::{fair_loss::FairLossLinks, fifo_link::FifoLinks, perfect::PerfectLinks};
use synod::replication::primary_backup::{MessageOf, Primary, PrimaryBackup, State};
use synod::replication::view::View;
use synod::stack::Stack;
use synod::system::System;
use synod_models_common::register::journal::Journal;
use synod_models_common::register::{Atomic, properties::live};
use synod_testkit::Algorithm;

/// Returns the registry entry for primary-backup replication.
pub fn algorithm() -> Algorithm {
    Algorithm::new("primary_backup")
        .family("replication")
        .summary("primary-backup replication: the primary responds once all backups have a command; views are external")
        .cases(Systems::all())
        .conformance("PrimaryBackup.tla", spec::suite)
        .known_as("primary-backup replication", &["passive-replication"])
        .view(|p| crate::pictures::member(p, ["primary", "backup", "backup"]))
}

systems! {
    /// two members, either of which may crash; two writes and two reads
    one_of_two_members_crashes: verified(4_438, settled(stopping(process, copy, TWO)));
    /// three members, any two of which may crash; one write and two reads
    two_of_three_members_crash: verified(39_180, settled(stopping(process, copy, THREE)));
    /// two live members swap roles, and the client joins as a third
    roles_swap_and_member_joins: verified(93_531, settled(changing(process, &[&[1, 0, 2]], TWO)));
    /// a live member that serves no reads is removed from the view, and rejoins
    removed_member_rejoins: verified(10_111, settled(changing(process, &[&[0], &[0, 1]], READERS)));
    /// the next primary restarts, is removed, and joins an older view through a retransmission
    member_restarts_in_stale_view: verified(90_719, safe(restarting(over_links(), &[&[0, 1], &[1, 0]])));
    /// a client has two open writes while the members swap roles
    pipelined: verified(7_580, settled(scenarios::pipelined(process)));
    /// the members swap roles and swap back, so that one view change overtakes another
    overlapping_view_changes: verified(8_732, settled(scenarios::overtaken(process)));
    /// a new member gets up to three chunks, in a transfer that the next view may interrupt; then it leads
    state_transfer: verified(632, settled(scenarios::transfer(process)));
    /// a client restarts twice with an open call, and its next call completes
    client_restarts: verified(1_347, settled(scenarios::client_restarts(process)));
    /// the primary restarts, gets its replica back and leads again, and all calls complete
    primary_restarts: verified(745, settled(scenarios::member_restarts(process)));
    /// a view whose primary has lost its replica does not begin, and the next view completes all calls
    new_primary_has_no_state: verified(343, settled(scenarios::empty_leader(process)));
    /// a restarted primary of three members is removed before it learns of that, and serves no stale read
    restarted_primary_removed: verified(1_334, settled(scenarios::removed_reader(process, &[2, 0, 1])));
    /// a live primary is removed from the view: expects that it serves a stale read
    removed_primary_stale_read: violated(446, "atomicity", 6, safe(changing(process, &[&[1]], READERS)));
    /// the primary of three members crashes, and both backups ask an arbitration server to take its place
    failover_by_arbiter: verified(3_159, settled(failover::arbitrated()));
    /// an arbitration server lets a readmitted backup become the primary only after it has the current state
    failover_to_readmitted_backup: verified(65_051, settled(failover::readmitted()));
    /// an arbitration server promotes a backup that falsely suspects the primary: expects a stale read (split brain)
    split_brain: violated(115, "atomicity", 5, safe(failover::split_brain()));
    /// either of two members may crash: under fairness, every request gets a response
    crash_liveness: verified(4_438, safe(live(stopping(process, copy, TWO))));
    /// up to four members in random views serve four clients, with restarts, over lossy links
    soak: soak(settled(soaked()));
    /// an arbitration server gets any five commands, including late reports and repeated requests
    arbitration_commands: verified(631, arbitration::system());
}

type Process = Stack<PrimaryBackup<Journal>, FairLossLinks<MessageOf<Journal>>>;

fn settled<A: Host<Member = State<Journal, Primary<Journal>>>, H: Data>(system: System<A, H>) -> System<A, H> {
    settling(safe(system))
}

fn copy(state: &<Process as Actor>::State) -> Option<&Journal> {
    state.layer.replica.as_ref().map(|replica| &replica.machine)
}

fn process(processes: usize, view: View) -> Process {
    Stack::new(
        PrimaryBackup::new(processes, view, Journal::default()).expect("the members are processes"),
        FairLossLinks::new(),
    )
}

fn over_links() -> Stack<PrimaryBackup<Journal>, FifoLinks<MessageOf<Journal>>> {
    let layer = PrimaryBackup::new(2, View::new(0, [0, 1]), Journal::default()).expect("the members are processes");
    Stack::new(layer, PerfectLinks::new().max_inflight_messages(1).in_order())
}

fn soaked() -> System<random_views::Process<Stack<PrimaryBackup<Journal>, FifoLinks<MessageOf<Journal>>>>, Atomic> {
    let layer = PrimaryBackup::new(random_views::PROCESSES, random_views::first(), Journal::default());
    let layer = layer.expect("the members are processes").max_pending_requests(random_views::WINDOW);
    let member = Stack::new(layer, PerfectLinks::new().in_order());
    random_views::system(member, |view| view.members[0])
}
