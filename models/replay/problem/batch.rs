//! Batch jobs, checked against `tla/batch/Batch.tla`.

use super::{Entry, Mapped, Numbering, numbers, step};
use std::collections::BTreeSet;
use synod::map_reduce::{coordinator, worker};
use synod::runtime::replay::Observed;
use synod::stack::Either;
use synod_models::conformance::Trace;
use synod_models::conformance::value::{number, set, string, tuple, variables};
use synod_nodes::Payload;

/// A request to the coordinator or a worker.
pub type Request = Either<coordinator::Request<Payload, Payload>, worker::Finish<Payload>>;

/// An indication of the coordinator or a worker.
pub type Indication = Either<coordinator::Indication<Payload, Payload>, worker::Indication<Payload, Payload>>;

/// Maps the coordinator's indications. What it repeats after a restart changes nothing.
pub fn map(history: &[Entry<Request, Indication>]) -> Mapped {
    let state = |job: u64, partitions: u32, committed: &BTreeSet<(u32, usize)>, status| {
        let committed = set(committed.iter().map(|(partition, output)| tuple([number(*partition), number(*output)])));
        let partitions = ("partitions", number(partitions));
        variables([("job", number(job)), partitions, ("committed", committed), ("status", string(status))])
    };
    let (mut latest, mut partitions, mut committed, mut status) = (0, 0, BTreeSet::new(), "succeeded");
    let (mut outputs, mut sizes) = (Numbering::default(), BTreeSet::new());
    let mut trace = Trace::new("Batch", state(latest, partitions, &committed, status));
    for entry in history {
        let Observed::Indication(Either::First(indication)) = &entry.event else { continue };
        match indication {
            coordinator::Indication::Started { number, job } if *number != latest => {
                (latest, partitions, committed, status) = (*number, job.partitions, BTreeSet::new(), "running");
                sizes.insert(partitions as usize);
            }
            coordinator::Indication::Commit { partition, output } => {
                committed.insert((*partition, outputs.of(output)));
            }
            coordinator::Indication::Ended(result) => status = if result.is_ok() { "succeeded" } else { "failed" },
            _ => continue,
        }
        step(&mut trace, entry, state(latest, partitions, &committed, status));
    }
    let trace = trace.constant("Jobs", number(latest)).constant("Sizes", numbers(sizes));
    Mapped::whole(trace.constant("Outputs", numbers(1..=outputs.len())))
}
