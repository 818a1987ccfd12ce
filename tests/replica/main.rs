//! The replica handle, in a sandbox or on real nodes: TCP on loopback, and temporary directories.

/// Runs an `async fn(Engine)` once on each engine.
macro_rules! on_both_engines {
    ($($test:ident),* $(,)?) => { on_both_engines!(start_paused = false; $($test),*); };
    (simulated; $($test:ident),* $(,)?) => { on_both_engines!(@simulated, true; $($test),*); };
    (start_paused = $paused:tt; $($test:ident),* $(,)?) => { on_both_engines!(@bounded, $paused; $($test),*); };
    (@$run:ident, $paused:tt; $($test:ident),*) => {$(
        mod $test {
            use synod::runtime::replica::Engine;

            #[tokio::test(start_paused = $paused)]
            async fn raft() {
                crate::cluster::$run(super::$test(Engine::Raft)).await
            }

            #[tokio::test(start_paused = $paused)]
            async fn multi_paxos() {
                crate::cluster::$run(super::$test(Engine::MultiPaxos)).await
            }
        }
    )*};
}

mod applications;
mod backups;
mod busy_machines;
mod calls;
mod cluster;
mod deployments;
mod dropped_values;
mod earlier;
mod encodings;
mod identity;
mod joining;
#[cfg(target_os = "linux")]
mod kills;
mod large_states;
mod leadership;
mod lost_disks;
mod members;
#[cfg(target_os = "linux")]
mod memory;
mod on_disk;
mod orchestrated;
mod ordinary;
mod sessions;
#[cfg(unix)]
mod space;
mod upgrades;
mod writes;
