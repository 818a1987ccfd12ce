//! The operations per second of every algorithm that runs on nodes, under up to five loads.
//!
//! `cargo bench -p synod-cost --bench cost -- [REGEX]` selects benchmarks by their names, `ALGORITHM/LOAD`.
#![allow(missing_docs)]

use criterion::{BatchSize, Criterion, SamplingMode, Throughput, criterion_group, criterion_main};
use std::time::Duration;
use synod_cost::{LOADS, algorithms};

fn operations(criterion: &mut Criterion) {
    for algorithm in algorithms::all() {
        let mut group = criterion.benchmark_group(algorithm.name);
        // An iteration can take seconds, and linear sampling needs at least 55 of them.
        group.sampling_mode(SamplingMode::Flat);
        for (name, load) in LOADS.into_iter().filter(|(_, load)| algorithm.is_measured_under(*load)) {
            // Each iteration has new processes, so that their history does not depend on the number of iterations.
            let prepare = || {
                let mut run = (algorithm.start)(load);
                run.operate(load.earlier).expect("the earlier operations must finish");
                run
            };
            group.throughput(Throughput::Elements(load.measured)).bench_function(name, |bencher| {
                bencher.iter_batched_ref(
                    prepare,
                    |run| run.operate(load.measured).expect("the measured operations must finish"),
                    BatchSize::PerIteration,
                );
            });
        }
        group.finish();
    }
}

/// Shortens the defaults, because there are hundreds of benchmarks. The command line overrides these settings.
fn settings() -> Criterion {
    Criterion::default().sample_size(10).warm_up_time(Duration::from_secs(1)).measurement_time(Duration::from_secs(2))
}

criterion_group!(name = benches; config = settings(); targets = operations);
criterion_main!(benches);
