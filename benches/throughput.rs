//! The engine beside stateright's checkers, on two systems of each algorithm: `--bench throughput -- paxos` runs those
//! of one.
#![allow(missing_docs)]

use criterion::{Criterion, criterion_group, criterion_main};
use synod_models::algorithms;

fn throughput(criterion: &mut Criterion) {
    for algorithm in algorithms() {
        synod_benches::throughput(criterion, &algorithm);
    }
}

criterion_group!(benches, throughput);
criterion_main!(benches);
