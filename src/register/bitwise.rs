//! Multi-valued register from binary registers (*cells*): a byte is written and read one bit at a time.
//!
//! It shows that single bits are enough to build a safe register.
//!
//! ```
//! use synod::register::{Indication, Request, bitwise::Bitwise};
//! use synod::{by_hand::Cluster, shared_memory::single_copy::SingleCopy, stack::Stack};
//!
//! let mut cluster = Cluster::new(vec![Stack::new(Bitwise::new(0.into()), SingleCopy::cells(0.into())); 2]);
//! cluster.request(0, Request::Write { number: 1, value: 42 });
//! cluster.request(1, Request::Read { number: 2 });
//! assert_eq!(cluster.settle(), 16); // One round trip for each bit.
//! assert_eq!(cluster.indications(1), [Indication::Value { number: 2, value: Some(42) }]);
//! ```
//!
//! **Guarantees**:
//!
//! - `safeness`: the register has one writer, and a read that overlaps no write returns the last value written.
//! - `termination`: operations complete as long as the cells respond.
//!
//! The register is not regular, even on atomic cells: a read that overlaps a write can combine old and new bits into a
//! value that was never written.
//!
//! **Model**: crash-stop processes; [cells](crate::shared_memory), keyed by the position of their bit.
//!
//! **Faults**: crash; others as the module below, except Byzantine.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §4.1.6.
//!
//! **Cost** of an operation: eight cell accesses, one after another.
//!
//! **Deviations.** The source has four bits. It calls the register "unsafe", because of the values that were never
//! written; by the usual definition it is safe.
//!
//! **Checked by** systems of a writer and a reader on a single copy, with crashes; conformance of its steps to
//! `tla/register/Bitwise.tla`, and of the indications to `tla/register/Histories.tla`; and mutation testing. In its
//! [counterexample](crate::counterexamples::bitwise), a read returns a value that was never written.

#![doc(alias("multi-valued register", "binary register"))]

use crate::register::{Access, Accessed, Indication, Request, found};
use crate::stack::{Keyed, Layer, Outputs};
use stateright::actor::Id;

/// A layer that implements a register of one byte on eight cells of one bit.
#[derive(Clone, Debug)]
pub struct Bitwise {
    writer: Id,
}

impl Bitwise {
    /// Creates the layer for one process. Only `writer` may write, and all processes may read.
    pub fn new(writer: Id) -> Self {
        Bitwise { writer }
    }
}

/// The state of a process.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    pending: Option<Request<u8>>,
    /// The bits that the pending read has found, or `None` while it has found only cells that were never written.
    pub bits: Option<u8>,
}

impl Layer for Bitwise {
    type Request = Request<u8>;
    type Indication = Indication<u8>;
    type RequestBelow = Access<u32, bool>;
    type IndicationBelow = Accessed<u32, bool>;
    type State = State;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State {
        out.assume_crash_stop("bitwise");
        State::default()
    }

    fn on_request(&self, me: Id, state: &mut State, request: Request<u8>, out: &mut Outputs<Self>) {
        if let Some(refusal) = request.refusal(state.pending.is_some(), me == self.writer) {
            return out.indicate(refusal);
        }
        out.request(access(state.pending.insert(request), 0));
    }

    fn on_indication(&self, _me: Id, state: &mut State, cell: Accessed<u32, bool>, out: &mut Outputs<Self>) {
        let Some(request) = &state.pending else { return };
        let position = cell.key;
        if let Some(bit) = found(cell) {
            *state.bits.get_or_insert(0) |= u8::from(bit) << position;
        }
        // Without this: mutant omits_the_highest_bit.
        if position + 1 < u8::BITS {
            out.request(access(request, position + 1));
        } else {
            out.indicate(request.answer(state.bits));
            *state = State::default();
        }
    }

    fn name(&self) -> String {
        "Bitwise register".to_string()
    }
}

/// Returns the part of `request` that concerns the bit at `position`.
fn access(request: &Request<u8>, position: u32) -> Access<u32, bool> {
    let part = match *request {
        Request::Read { number } => Request::Read { number },
        Request::Write { number, value } => Request::Write { number, value: value >> position & 1 == 1 },
    };
    Keyed::new(position, part)
}
