//! Textbook constructions on shared memory: a number from bits, which fails; links from registers, which survive any
//! crashes; and compare-and-set.
//!
//! Sources: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §4.1.6; Lynch, MIT 6.852 (2009), class 23.

use stateright::actor::Id;
use std::time::Duration;
use synod::check::{Verdict, check};
use synod::event::others;
use synod::link::{Deliver, Send};
use synod::register::Request;
use synod::shared_memory::single_copy::SingleCopy;
use synod::shared_memory::{Access, Accessed, found};
use synod::stack::{Keyed, Layer, Outputs, Stack};
use synod::system::{Faults, Observation, Script, System};

/// A number of four bits, each in a cell of its own. It is 9 at first.
#[derive(Clone)]
struct Bits;

impl Layer for Bits {
    /// The number to write; `None` reads.
    type Request = Option<u8>;
    type Indication = ();
    type RequestBelow = Access<u8, u8>;
    type IndicationBelow = Accessed<u8, u8>;
    /// The bits that were accessed, and those that were found set.
    type State = (u8, u8);
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: Option<&()>, _: &mut Outputs<Self>) -> (u8, u8) {
        (0, 0)
    }

    fn on_request(&self, _: Id, _: &mut (u8, u8), value: Option<u8>, out: &mut Outputs<Self>) {
        for bit in [1, 2, 4, 8] {
            out.request(Keyed::new(
                bit,
                value.map_or(Request::Read { number: 0 }, |value| Request::Write { number: 0, value: value & bit }),
            ));
        }
    }

    fn on_indication(&self, _: Id, (accessed, set): &mut (u8, u8), cell: Accessed<u8, u8>, _: &mut Outputs<Self>) {
        let bit = cell.key;
        (*accessed, *set) = (*accessed | bit, *set | found(cell).unwrap_or(9 & bit));
    }
}

/// Returns all that a read can return while `written` replaces the 9.
fn readable(written: u8) -> Vec<u8> {
    let system = System::new(vec![Stack::new(Bits, SingleCopy::cells(Id::from(1))); 2])
        .script(0, Script::at_any_time([Some(written)]))
        .script(1, Script::at_any_time([None]));
    let is_read = |&value: &u8| {
        let claim = system.clone().sometimes("it is read");
        check(&claim.processes(move |p| p.get(Id::from(1)).state().unwrap().layer == (15, value))).run().verdict
            == Verdict::Verified
    };
    (0..16).filter(is_read).collect()
}

#[test]
fn a_read_of_bits_returns_numbers_that_nobody_has_written() {
    assert_eq!(readable(6), Vec::from_iter(0..16));
    assert_eq!(readable(8), [8, 9]);
}

/// Links among three processes: the cell from one to another holds all that was ever sent, and the receiver polls it.
#[derive(Clone)]
struct Channels;

const SOON: Duration = Duration::from_millis(1);

impl Layer for Channels {
    type Request = Send<u8>;
    /// `None` when a message is in its cell. The application waits for that before it sends the next one.
    type Indication = Option<Deliver<u8>>;
    type RequestBelow = Access<(Id, Id), Vec<u8>>;
    type IndicationBelow = Accessed<(Id, Id), Vec<u8>>;
    /// For each other process: the messages to it, and the number of those from it that were delivered.
    type State = [(Vec<u8>, usize); 3];
    type Storage = ();
    /// Polls the cell from this process.
    type Timer = Id;
    type Random = ();

    fn on_start(&self, me: Id, _: Option<&()>, out: &mut Outputs<Self>) -> Self::State {
        others(3, me).for_each(|from| out.set_timer(from, SOON..SOON));
        Self::State::default()
    }

    fn on_request(&self, me: Id, peers: &mut Self::State, Send { to, message }: Send<u8>, out: &mut Outputs<Self>) {
        let (sent, _) = &mut peers[usize::from(to)];
        sent.push(message);
        out.request(Keyed::new((me, to), Request::Write { number: 0, value: sent.clone() }));
    }

    fn on_timeout(&self, me: Id, _: &mut Self::State, from: &Id, out: &mut Outputs<Self>) {
        out.request(Keyed::new((*from, me), Request::Read { number: 0 }));
    }

    fn on_indication(&self, me: Id, peers: &mut Self::State, cell: Self::IndicationBelow, out: &mut Outputs<Self>) {
        let (from, _) = cell.key;
        if from == me {
            return out.indicate(None);
        }
        let (all, (_, delivered)) = (found(cell).unwrap_or_default(), &mut peers[usize::from(from)]);
        out.indicate_all(all[*delivered..].iter().map(|&message| Some(Deliver { from, message })));
        *delivered = all.len();
        out.set_timer(from, SOON..SOON);
    }
}

/// The memory is at the receiver, which does not stop: shared memory does not fail.
#[test]
fn a_message_gets_through_though_two_of_three_processes_stop() {
    let messages = [7, 8].map(|message| Send { to: Id::from(2), message });
    let system = System::new(vec![Stack::new(Channels, SingleCopy::cells(Id::from(2))); 3])
        .crash_stop(Faults::at_most(2).among([0, 1]))
        .script(0, Script::in_turn(messages, |_, told: &Option<_>| told.is_none()))
        .observing((0, Vec::new()), |(sent, delivered), seen| match seen {
            Observation::Indication { indication: None, .. } => *sent += 1,
            Observation::Indication { indication: Some(Deliver { message, .. }), .. } => delivered.push(*message),
            _ => {}
        })
        .always("in order, and once")
        .history(|(_, delivered)| [7, 8].starts_with(delivered))
        .eventually_always("all that was sent is delivered")
        .history(|(sent, delivered)| delivered.len() >= *sent)
        .sometimes("both others stop before any delivery")
        .everything(|view| view.spent.stops == 2 && *view.history == (2, Vec::new()));
    check(&system).verified();
}

#[test]
fn of_two_compare_and_sets_from_one_value_one_succeeds() {
    let compare_and_set =
        |value: &mut u8, (expected, new): (u8, u8)| (*value == expected).then(|| *value = new).is_some();
    let system = System::new(vec![SingleCopy::new(Id::from(2), 0, compare_and_set); 3])
        .script(0, Script::at_any_time([(0, 1)]))
        .script(1, Script::at_any_time([(0, 2)]))
        .observing(0, |successes, seen| {
            *successes += u8::from(matches!(seen, Observation::Indication { indication: true, .. }))
        })
        .finally("one succeeds")
        .history(|successes| *successes == 1);
    check(&system).verified();
}
