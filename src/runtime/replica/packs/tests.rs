use super::intake::{Intake, OpenProposals};
use super::pack::{Pack, Results};
use super::slots::Answer;
use super::timeouts::{after_snapshot, expire};
use crate::runtime::node;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::limits::Limits;
use crate::runtime::replica::shared::call::{Action, Kind, Reply, Task};
use crate::runtime::replica::values::tagged::Tagged;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;
use tokio::time::advance;

const TIMEOUT: Duration = Duration::from_secs(10);

fn intake() -> Arc<Intake> {
    let intake = Intake::new(Limits::new(16 << 20));
    intake.start_packing_commands();
    intake
}

fn propose(intake: &Intake, bytes: usize) -> Answer {
    intake.add(Action::Propose(Tagged::plain(&vec![0; bytes][..].into()).into())).unwrap()
}

fn read(intake: &Intake) -> Answer {
    intake.add(Action::Read(Task::Checkpoint)).unwrap()
}

/// Takes all packs that have room, and submits them.
fn submit(intake: &Arc<Intake>) -> Vec<Pack> {
    let mut packs = intake.take(OpenProposals::Take);
    for pack in &mut packs {
        pack.submit(|_| ());
    }
    packs
}

fn sizes(packs: &[Pack]) -> Vec<usize> {
    packs.iter().map(|pack| pack.submitted().len()).collect()
}

fn reply(answer: &mut Answer) -> Option<Reply> {
    match Pin::new(answer).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(reply) => Some(reply),
        Poll::Pending => None,
    }
}

async fn pass(intake: &Intake, seconds: u64, is_saving: bool) {
    for _ in 0..seconds {
        advance(Duration::from_secs(1)).await;
        expire(intake, TIMEOUT, is_saving, || Error::Unavailable("no leader".into()));
    }
}

#[tokio::test]
async fn each_call_of_a_pack_gets_its_own_reply_and_a_canceled_one_is_left_out() {
    let intake = intake();
    let [mut first, canceled, mut last] = [(); 3].map(|()| propose(&intake, 1));
    drop(canceled);
    let [pack] = submit(&intake).try_into().ok().unwrap();
    let mut results = Results::default();
    for (call, index) in pack.into_calls().zip(7..) {
        results.add(call, Ok((index, None)));
    }
    results.deliver();
    assert!(matches!([reply(&mut first), reply(&mut last)], [Some(Ok((7, _))), Some(Ok((8, _)))]));
}

#[tokio::test]
async fn commands_share_a_pack_only_once_all_members_can_read_it() {
    let intake = Intake::new(Limits::new(16 << 20));
    let _answers = [propose(&intake, 1), propose(&intake, 1), read(&intake), read(&intake)];
    assert_eq!(sizes(&submit(&intake)), [1, 1, 2]);
}

#[tokio::test]
async fn a_call_that_needs_its_own_request_keeps_its_place() {
    let intake = intake();
    let _answers = [propose(&intake, 1), intake.add(Action::OpenSession).unwrap(), propose(&intake, 1)];
    assert_eq!(sizes(&submit(&intake)), [1, 1, 1]);
}

#[tokio::test]
async fn at_most_4096_calls_are_in_flight_and_locks_do_not_wait_for_them() {
    let intake = intake();
    let _answers = Vec::from_iter((0..5000).map(|_| propose(&intake, 1)));
    let mut in_flight = submit(&intake);
    assert_eq!(sizes(&in_flight), [1024; 4]);

    let _holder = intake.add(Action::ReadLocks).unwrap();
    assert_eq!(Vec::from_iter(submit(&intake).iter().map(Pack::kind)), [Kind::LockRead]);
    in_flight.pop();
    assert_eq!(sizes(&submit(&intake)), [904]);
}

#[tokio::test(start_paused = true)]
async fn each_call_of_a_pack_has_its_own_timeout_and_a_truthful_outcome() {
    let intake = intake();
    let mut early = propose(&intake, 1);
    pass(&intake, 4, false).await;
    let mut late = propose(&intake, 1);
    pass(&intake, 5, false).await;
    assert!(reply(&mut early).is_none());
    pass(&intake, 1, false).await;
    assert!(matches!(reply(&mut early), Some(Err(Error::Unavailable(_)))));

    let packs = submit(&intake);
    assert_eq!(sizes(&packs), [1]);
    pass(&intake, 3, false).await;
    assert!(reply(&mut late).is_none());
    pass(&intake, 1, false).await;
    assert!(matches!(reply(&mut late), Some(Err(Error::Unknown(_)))));
}

#[tokio::test(start_paused = true)]
async fn reads_keep_a_proposal_waiting_only_until_it_has_room() {
    let intake = intake();
    let mut proposal = propose(&intake, 1);
    let answer_reads = async |seconds| {
        for _ in 0..seconds {
            let _read = read(&intake);
            intake.take(OpenProposals::Leave).into_iter().for_each(|pack| pack.complete(0));
            pass(&intake, 1, false).await;
        }
    };
    answer_reads(25).await;
    let _stuck = submit(&intake);
    answer_reads(8).await;
    assert!(reply(&mut proposal).is_none());
    answer_reads(1).await;
    assert!(matches!(reply(&mut proposal), Some(Err(Error::Unknown(_)))));
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_postpones_a_timeout_by_at_most_a_minute() {
    let intake = intake();
    let mut proposal = propose(&intake, 1);
    pass(&intake, 59, true).await;
    assert!(reply(&mut proposal).is_none());
    pass(&intake, 1, true).await;
    assert!(matches!(reply(&mut proposal), Some(Err(Error::Unavailable(_)))));
}

#[tokio::test(start_paused = true)]
async fn only_a_long_snapshot_restarts_a_timeout_when_it_ends() {
    for (took, left) in [(1, 1), (9, 10)] {
        let intake = intake();
        let mut proposal = propose(&intake, 1);
        pass(&intake, 9, true).await;
        after_snapshot(&intake, TIMEOUT, Duration::from_secs(took));
        pass(&intake, left - 1, false).await;
        assert!(reply(&mut proposal).is_none());
        pass(&intake, 1, false).await;
        assert!(matches!(reply(&mut proposal), Some(Err(Error::Unavailable(_)))));
    }
}

#[tokio::test]
async fn a_stop_fails_the_waiting_calls_but_lets_the_last_results_arrive() {
    let intake = intake();
    let [mut applied, mut lost] = [(); 2].map(|()| propose(&intake, 1));
    let [pack] = submit(&intake).try_into().ok().unwrap();
    let mut queued = propose(&intake, 1);
    intake.close(node::Error::ShutDown.into());
    assert!(matches!(reply(&mut queued), Some(Err(Error::Node(node::Error::ShutDown)))));
    assert!(intake.add(Action::OpenSession).is_none());

    let mut results = Results::default();
    results.add(pack.into_calls().next().unwrap(), Ok((1, None)));
    results.deliver();
    assert!(matches!([reply(&mut applied), reply(&mut lost)], [Some(Ok((1, _))), Some(Err(Error::Unknown(_)))]));
}
