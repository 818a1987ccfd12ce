//! The memory limit stops a search before the OOM killer does. The limit is per process, hence the separate binary.

#[cfg(target_os = "linux")]
#[path = "engine_memory/default_limit.rs"]
mod default_limit;
#[cfg(target_os = "linux")]
#[path = "engine_memory/ulimit.rs"]
mod ulimit;

use synod::check::{Limit, Verdict, check, resident_memory};
use synod::system::System;
use synod_tests::Toy;

/// 10^9 states: nine processes count to nine.
fn huge() -> System<Toy> {
    System::new((0..9).map(|_| {
        Toy::with_timers([(1, 1..1)]).on_timeout(|it, timer| {
            it.state.push(timer);
            if it.state.len() < 9 {
                it.arm(timer, 1..1);
            }
        })
    }))
}

#[test]
fn a_search_stays_within_its_memory() {
    let budget = 128 << 20;
    for threads in [2, 1] {
        let report = check(&huge()).threads(threads).max_memory(budget).run();
        assert_eq!((report.verdict, report.limit), (Verdict::Incomplete, Some(Limit::Memory)), "{report}");
        // The budget was used: at 60 bytes per state, it holds millions of states.
        assert!(report.unique > 1_000_000, "{report}");
        if let Some(peak) = peak_of_resident_memory() {
            assert!(peak < budget + budget / 10, "{peak} bytes with {threads} threads");
            assert!(peak > budget / 2, "{peak} bytes with {threads} threads");
        }
    }
    let panic = std::panic::catch_unwind(|| check(&huge()).max_memory(1).verified()).expect_err("it passed");
    let message = panic.downcast::<String>().expect("a message");
    assert!(message.starts_with("expected verified, but incomplete (memory limit)"), "{message}");
}

/// Returns the peak resident memory of this process in bytes, if the OS reports it.
fn peak_of_resident_memory() -> Option<u64> {
    resident_memory()?;
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find(|line| line.starts_with("VmHWM:"))?;
    Some(line.split_whitespace().nth(1)?.parse::<u64>().ok()? * 1024)
}
