//! The delivery condition of causal order.
#![allow(missing_docs)]

use criterion::{BenchmarkId, Criterion, criterion_group, criterion_main};
use std::hint::black_box;
use synod::broadcast::causal::is_ready;
use synod::time::vector::VectorClock;

/// Measures a message that is ready for delivery, so every entry of its vector clock is compared.
fn delivery_condition(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("causal/is_ready");
    for processes in [3, 30, 300] {
        let delivered = VectorClock::from(vec![7; processes]);
        let dependencies = delivered.clone();
        group.bench_function(BenchmarkId::from_parameter(processes), |bencher| {
            bencher.iter(|| is_ready(black_box(&dependencies), black_box(&delivered)));
        });
    }
    group.finish();
}

criterion_group!(benches, delivery_condition);
criterion_main!(benches);
