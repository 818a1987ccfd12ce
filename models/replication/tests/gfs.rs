//! Simulates GFS with a replicated master, under crashes, loss, duplication, partitions, slow disks and damage.

use std::time::Duration;
use synod::runtime::simulation::{Conditions, Simulation};
use synod_models_replication::gfs::assembled::{OPERATIONS, disks, system};

fn simulate(seeds: std::ops::Range<u64>) {
    let downtime = Duration::from_millis(50)..Duration::from_millis(800);
    let conditions = Conditions { loss: 0.01, duplication: 0.02, crash: 0.002, downtime, ..Conditions::default() };
    let simulation = Simulation::new(system()).expect("the system can be simulated").conditions(conditions);
    let (mut crashes, mut lost, mut records, mut complete) = (0, 0, 0, 0);
    for seed in seeds {
        let record = simulation.record(seed, 15_000);
        let run = &record.run;
        assert_eq!((run.violated(), &run.panic), (None, &None), "seed {seed}");
        record.system.view(&record.state, |view| {
            for acknowledged in &run.history.records {
                let replicas = disks(&view.processes).filter_map(|disk| disk.replicas.get(&acknowledged.handle));
                assert!(replicas.into_iter().any(|replica| acknowledged.is_in(&replica.cells)), "seed {seed}");
            }
        });
        (crashes, lost) = (crashes + run.counts.crashes, lost + run.counts.lost);
        (records, complete) =
            (records + run.history.records.len(), complete + u32::from(run.history.ended == OPERATIONS));
    }
    assert!(crashes > 0 && lost > 0 && records > 0 && complete > 0, "{crashes} {lost} {records} {complete}");
}

#[test]
fn no_acknowledged_record_is_lost() {
    simulate(0..2);
}

#[test]
#[ignore = "slow; the gate runs it"]
fn no_acknowledged_record_is_lost_in_many_runs() {
    simulate(2..30);
}
