//! Compares Synod's model checker with stateright's checkers, on two systems per algorithm. `--bench throughput --
//! paxos` selects one algorithm.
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
