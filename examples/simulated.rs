//! Tests a state machine, also under random faults: `cargo test -p synod-examples --test simulated`

use synod::runtime::replica::{MemoryStateMachine, check_machine};

#[derive(Clone, Debug, Default, PartialEq, serde::Serialize, serde::Deserialize)]
struct Total(u64);

impl MemoryStateMachine for Total {
    type Command = u64;
    type Output = u64;
    type Query = ();
    type Answer = u64;

    fn apply(&mut self, _index: u64, amount: u64) -> u64 {
        self.0 += amount;
        self.0
    }

    fn query(&self, (): ()) -> u64 {
        self.0
    }
}

#[test]
fn even_amounts_keep_the_total_even() {
    check_machine(Total::default(), [2, 4], |total| total.0.is_multiple_of(2));
}

#[tokio::test(start_paused = true)]
async fn the_total_survives_faults() {
    let command = |number: u64| number % 10;
    synod::runtime::scenario::Scenario::in_memory(Total::default, command).check(0..3).await;
}
