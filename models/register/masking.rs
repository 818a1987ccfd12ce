//! The systems of [`synod::register::masking`].

use super::lies::{self, INVENTED};
use super::runs::{PAIR, Scripts, TWICE, doing, restarted_reader};
use super::spec::{SAFE, held, recording};
use super::{Value, regular, safe};
use crate::Algorithm;
use crate::conformance::Suite;
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::event::Data;
use synod::register::masking::Masking;
use synod::system::{Faults, Network, System};

/// Returns the registry entry for the masking quorum register.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "masking",
        family: "register",
        summary: "safe register without signatures, if fewer than a quarter of the replicas are Byzantine",
        spec: "Histories.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

/// The writer reads its own write.
const ALONE: Scripts = &[&[Write(1), Read]];

systems! {
    /// five processes: one writes and then reads, and one is Byzantine
    alone: verified(3_605, lying(doing(safe(group(5)), ALONE)));
    /// as `alone`, but a different process reads, at any time
    five: verified(132_227, lying(doing(safe(group(5)), PAIR)));
    /// three processes, none Byzantine; the reader restarts, with loss and duplication
    restarted_reader: verified(11_064, restarted_reader(safe(group(3))));
    /// the register is not regular: expects that a read during the second write sees no version twice and returns
    /// nothing
    irregular: violated(
        278_917, "regularity", 15,
        lying(doing(regular(group(5)), &[&[Write(1), Write(2)], &[Read]])).network(Network::fifo()),
    );
    /// one of four processes is Byzantine: expects that a read returns its forged value
    four: violated(849, "safeness", 5, lying(doing(safe(group(4)), PAIR)));
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let five = |scripts| held(SAFE, lying(recording(group(5), scripts)));
    Suite::of(five(ALONE).taking(4), five(TWICE))
}

/// So many processes, which are ready for as many liars as they can be.
fn group(n: usize) -> Vec<Masking<Value>> {
    vec![Masking::new(n, (n - 1) / 4, Id::from(0)).expect("less than a quarter"); n]
}

/// The last process lies, with the first version of the writer or with a later one of its own.
fn lying<H: Data>(system: System<Masking<Value>, H>) -> System<Masking<Value>, H> {
    let n = system.process_count();
    system.byzantine(Faults::at_most(1).among([n - 1]), move |liar| {
        lies::about(&[1, INVENTED].map(lies::version), n, liar)
    })
}
