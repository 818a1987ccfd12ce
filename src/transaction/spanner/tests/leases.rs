//! A server on a log whose progress the test controls.

use super::super::server::Leading;
use super::super::shard::{Body, Holder};
use super::super::{Message, Name, Part};
use super::*;
use crate::by_hand::Process;
use crate::step::{Change, Input as Step};

/// A log that applies its inputs on a random choice, whose value decides if outputs are reported. A timeout deposes it.
pub(super) struct Lagging(pub Shard<u32, String>);

impl Actor for Lagging {
    type Msg = Event<Input<u32, String>, Option<Output<u32, String>>, ()>;
    type State = (shard::State<u32, String>, Vec<Input<u32, String>>, bool);
    type Storage = ();
    type Timer = ();
    type Random = bool;

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> Self::State {
        out.cancel_timer(());
        out.choose_random("reports", vec![true]);
        (shard::State::default(), Vec::new(), true)
    }

    fn on_msg(&self, _: Id, state: &mut Cow<Self::State>, _: Id, event: Self::Msg, _: &mut Out<Self>) {
        if let Event::Request(input) = event {
            state.to_mut().1.push(input);
        }
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<Self::State>, (): &(), _: &mut Out<Self>) {
        state.to_mut().2 = false;
    }

    fn on_random(&self, id: Id, state: &mut Cow<Self::State>, reports: &bool, out: &mut Out<Self>) {
        let (shard, inputs, _) = state.to_mut();
        let outputs = Vec::from_iter(inputs.drain(..).map(|input| Some(self.0.apply(shard, input))));
        (if *reports { outputs } else { vec![None] }).into_iter().for_each(|output| out.indicate(id, output));
    }
}

impl Log<u32, String> for Lagging {
    fn shard(state: &Self::State) -> &shard::State<u32, String> {
        &state.0
    }

    fn is_leader(state: &Self::State) -> bool {
        state.2
    }

    fn output(output: Option<Output<u32, String>>) -> Option<Output<u32, String>> {
        output
    }

    fn step_down(&self, _: &mut Cow<Self::State>, to: Id, out: &mut Out<Self>) {
        out.wire(to, ());
    }
}

type Leader = Process<Server<u32, String, Lagging>>;

/// Returns a leader whose lease ends at 1 s.
fn leader() -> Leader {
    let mut server = Process::new(Server::with_log(config(), 0, |shard, _| Lagging(shard)).unwrap(), 0, 3);
    assert_eq!(server.restart().changes, [Change::CancelTimer(()), Change::Choose("reports".into(), vec![true])]);
    assert_eq!(server.storage.as_ref().map(|storage| storage.incarnation), Some(2));
    server.request(reading(0, 0));
    assert_eq!(server.step(Step::Random(true)).indications, [Leading { is_leader: true }]);
    server
}

/// Returns the number of responses.
fn read(server: &mut Leader, number: u64, at: u64) -> usize {
    server.receive(CLIENT, Either::First(Message::ReadAt { number, timestamp: ms(at), keys: [X].into() })).sent.len()
}

#[test]
fn a_leader_that_misses_outputs_takes_a_new_lease() {
    let mut server = leader();
    assert_eq!(server.step(Step::Random(false)).indications, [], "nothing was in flight");
    server.request(reading(0, 0));
    assert_eq!(server.step(Step::Random(false)).indications, [Leading { is_leader: false }]);
    server.request(reading(500, 500));
    assert_eq!(server.step(Step::Random(true)).indications, [Leading { is_leader: true }]);
    assert_eq!(read(&mut server, 1, 1_500), 1);
    assert_eq!(server.step(Step::Timeout(())).indications, [Leading { is_leader: false }]);
}

#[test]
fn a_delayed_renewal_does_not_take_the_lease_back() {
    let (shard, mut state) = (Shard::<u32, String>::new(config(), 0), shard::State::default());
    let [old, new] = [0, 1].map(|server| Holder { server: Id::from(server), incarnation: 1, epoch: 0 });
    for (holder, former, now) in [(old, None, 0), (new, Some(old), 10), (old, Some(old), 20)] {
        let body = Body::Tick(reading(now, now), former);
        shard.apply(&mut state, Input { holder, promised: Duration::ZERO, body });
    }
    // The new holder's timestamps begin after the old lease.
    assert_eq!((state.holder, state.closed, state.lease.expires()), (Some(new), ms(1_000), ms(1_010)));
}

#[test]
fn the_number_of_waiting_reads_is_bounded() {
    let mut server = leader();
    server.request(reading(0, 0));
    assert_eq!((0..=16_384).map(|number| read(&mut server, number, 5)).sum::<usize>(), 0);
    assert_eq!(server.step(Step::Random(true)).sent.len(), 16_384);
}

#[test]
fn a_timestamp_may_be_one_term_beyond_the_lease() {
    let mut database = Database::new();
    database.write_at(2_000, &[(X, "x")]);
    assert_eq!(database.read_at(2_000, &[X]), snapshot(2_000, &[(X, "x")]));
}

#[test]
fn a_read_does_not_wait_beyond_the_retention() {
    let mut database = Database::new();
    database.begin(1, reading(20, 20), &[(X, "x"), (Y, "y")]);
    database.submit(Request::Commit(1));
    database.0.settle_but(|_, to| to == 1);
    assert_eq!(database.read_at(20, &[X]), []);
    (0..2).for_each(|_| database.0.request(0, Either::First(reading(60_021, 60_021))));
    database.0.settle_but(|_, to| to == 1);
    assert_eq!(database.settle(), failed(20, Error::TooOld { oldest: ms(21) }));
}

fn name(number: u64) -> Name {
    Name { number, client: CLIENT.into(), ..Name::least() }
}

fn prepare(number: u64) -> Message<u32, String> {
    Message::Prepare(name(number), Part { writes: [(X, None)].into(), coordinator: 1, participants: 2 })
}

#[test]
fn a_retransmission_enters_the_log_only_after_the_original_has_left_it() {
    let messages = [
        (CLIENT, Message::Read(name(1), X)),
        (CLIENT, Message::Read(name(1), X + 1)),
        (CLIENT, Message::Read(name(2), X)),
        (CLIENT, prepare(1)),
        (CLIENT, Message::Abort(name(1))),
        (1, Message::Abort(name(1))),
        (1, Message::Vote(name(1), ms(1))),
        (1, Message::Decision(name(1), Ok(ms(1)))),
        (1, Message::Ack(name(1))),
    ];
    let mut server = leader();
    for are_outputs_reported in [true, false, true] {
        for (from, message) in messages.iter().cycle().take(3 * messages.len()) {
            server.receive(*from, Either::First(message.clone()));
        }
        assert_eq!(server.state.log().1.len(), messages.len());
        server.step(Step::Random(are_outputs_reported));
        server.request(reading(0, 0));
        server.step(Step::Random(true));
    }
}

#[test]
fn a_blocked_read_is_served_when_its_writer_ends_even_if_the_output_is_missed() {
    for is_output_reported in [true, false] {
        let mut server = leader();
        server.receive(CLIENT, Either::First(prepare(1)));
        server.request(reading(10, 10));
        server.step(Step::Random(true));
        assert_eq!(read(&mut server, 2, 5), 0);
        server.receive(1, Either::First(Message::Decision(name(1), Err(Error::Conflict))));
        let sent = server.step(Step::Random(is_output_reported)).sent;
        assert!(matches!(sent[..], [(_, Either::First(Message::Snapshot { number: 2, .. }))]), "{sent:?}");
    }
}

#[test]
fn a_commit_on_one_shard_takes_one_entry() {
    let mut server = leader();
    let part = Part { writes: [(X, None)].into(), coordinator: 0, participants: 1 };
    server.receive(CLIENT, Either::First(Message::Prepare(name(1), part)));
    let sent = server.step(Step::Random(true)).sent;
    assert!(matches!(sent[..], [(_, Either::First(Message::Decision(_, Ok(_))))]), "{sent:?}");
    let (shard, inputs, _) = server.state.log();
    assert!(shard.is_idle() && inputs.is_empty());
}
