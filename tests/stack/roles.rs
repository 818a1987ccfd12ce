//! Processes with different actors in one system: each behaves as it does alone.

use std::time::Duration;
use synod::by_hand::Process;
use synod::check::check;
use synod::link::fair_loss::FairLossLinks;
use synod::link::perfect::PerfectLinks;
use synod::link::{Deliver, Send};
use synod::map_reduce::{Coordinator, Job, Worker, coordinator};
use synod::patch::Patch;
use synod::stack::{Either, Role};
use synod::stateright::actor::Id;
use synod::system::{Network, Script, System};

type Links = PerfectLinks<u8>;

fn send(to: usize) -> Send<u8> {
    Send { to: Id::from(to), message: 7 }
}

/// The links have state, storage and timers, and both roles use them.
#[test]
fn roles_add_no_states() {
    let network = || Network::unordered().loss(1).copies(1);
    let plain = System::new([Links::new(), Links::new()])
        .network(network())
        .script(0, Script::at_any_time([send(1)]))
        .script(1, Script::at_any_time([send(0)]))
        .sometimes_each_fault();
    let roles = System::new([Role::First(Links::new()), Role::Second(Links::new())])
        .network(network())
        .script(0, Script::at_any_time([Either::First(send(1))]))
        .script(1, Script::at_any_time([Either::Second(send(0))]))
        .sometimes_each_fault();
    check(&roles).unique_states(check(&plain).verified().unique).verified();
}

#[test]
fn a_nested_role_exchanges_messages_with_the_plain_actor() {
    type Plain = FairLossLinks<u8>;
    let mut third = Process::new(Role::<Plain, Role<Plain, Plain>>::Second(Role::Second(Plain::new())), 1, 2);
    let (_, message) = Process::new(Plain::new(), 0, 2).request(send(1)).sent.remove(0);
    let delivered = Deliver { from: Id::from(0), message: 7 };
    assert_eq!(third.receive(0, message).indications, [Either::Second(Either::Second(delivered))]);
}

#[test]
fn a_role_recovers_its_storage() {
    for role in [Role::First(Links::new()), Role::Second(Links::new())] {
        let mut process = Process::new(role, 0, 1);
        let first = process.storage.clone();
        assert!(first.is_some() && process.restart().saved > first);
    }
}

#[test]
fn a_role_saves_changes_where_its_actor_does() {
    let role = Role::<_, Worker<(), u8>>::First(Coordinator::new(Duration::from_secs(1), Duration::ZERO));
    let submit = coordinator::Request::Submit(Job { program: (), splits: [].into(), partitions: 1 });
    let before = Process::new(role, 0, 1).request(Either::First(submit)).saved.expect("the job is saved");
    let (mut now, mut stored) = (before.clone(), before.clone());
    if let Either::First(saved) = &mut now {
        saved.committed.insert(0, 7_u8);
    }
    stored.apply(now.change_since(&before).expect("it is the same job"));
    assert!(stored == now && stored != before);
    assert!(now.change_since(&Either::Second(1)).is_none());
}
