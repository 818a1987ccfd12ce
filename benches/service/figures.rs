//! The statistics of a load: throughput, latency quantiles and resource usage.

use crate::load::Load;
use crate::meters::Spent;
use synod_service_bench::statistics::{self, quantile};

/// The results of running one load against a cluster.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Figures {
    /// Operations per second.
    pub rate: f64,
    /// Median latency, in milliseconds.
    pub p50: f64,
    /// 99th percentile latency, in milliseconds.
    pub p99: f64,
    /// Maximum latency of a successful operation, in milliseconds.
    pub longest: f64,
    /// Disk syncs per operation, summed over all nodes.
    pub syncs: f64,
    /// CPU time per operation, summed over all nodes, in microseconds.
    pub processor: f64,
    /// The highest peak resident memory of any node, in megabytes.
    pub memory: f64,
    /// The number of failed operations.
    pub errors: f64,
}

impl Figures {
    pub fn new(mut load: Load, spent: Spent) -> Self {
        load.latencies.sort_unstable();
        let count = load.latencies.len() as f64;
        Figures {
            rate: count / load.took.as_secs_f64(),
            p50: quantile(&load.latencies, 0.50).as_secs_f64() * 1e3,
            p99: quantile(&load.latencies, 0.99).as_secs_f64() * 1e3,
            longest: quantile(&load.latencies, 1.0).as_secs_f64() * 1e3,
            syncs: spent.syncs / count,
            processor: spent.processor.as_secs_f64() * 1e6 / count,
            memory: spent.memory,
            errors: load.errors as f64,
        }
    }
}

/// Combines rounds: the maximum of `longest` and `memory`, the sum of `errors`, and the median of every other figure.
pub fn median(rounds: &[Figures]) -> Figures {
    let of = |figure: fn(&Figures) -> f64| statistics::median(rounds.iter().map(figure));
    let most = |figure: fn(&Figures) -> f64| rounds.iter().map(figure).fold(0.0, f64::max);
    Figures {
        rate: of(|figures| figures.rate),
        p50: of(|figures| figures.p50),
        p99: of(|figures| figures.p99),
        longest: most(|figures| figures.longest),
        syncs: of(|figures| figures.syncs),
        processor: of(|figures| figures.processor),
        memory: most(|figures| figures.memory),
        errors: rounds.iter().map(|figures| figures.errors).sum(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn quantiles_are_values_that_occurred() {
        let sorted: Vec<Duration> = (1..=200).map(Duration::from_millis).collect();
        assert_eq!(quantile(&sorted, 0.50), Duration::from_millis(100));
        assert_eq!(quantile(&sorted, 0.99), Duration::from_millis(198));
        assert_eq!(quantile(&sorted[..1], 0.99), Duration::from_millis(1));
        assert_eq!(quantile(&[], 0.99), Duration::ZERO);
    }

    #[test]
    fn each_figure_has_its_own_median() {
        let round = |rate, p50| Figures {
            rate,
            p50,
            p99: 0.0,
            longest: p50,
            syncs: 0.0,
            processor: 0.0,
            memory: 1.0,
            errors: 1.0,
        };
        let all = median(&[round(3.0, 1.0), round(1.0, 9.0), round(2.0, 5.0)]);
        assert_eq!((all.rate, all.p50, all.longest, all.errors), (2.0, 5.0, 9.0, 3.0));
        assert_eq!(median(&[round(1.0, 1.0), round(2.0, 3.0)]).rate, 1.5);
    }
}
