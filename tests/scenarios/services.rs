//! The service that a seed simulates, and the sizes of its commands and its state.

use crate::chain::Chain;
use crate::releases::{Edit, Narrow, Next, Wide, narrow, upgrade, wide};
use crate::shapes::{self, Shapes};
use std::sync::LazyLock;
use synod::random::Random;
use synod::runtime::Encoding;
use synod::runtime::replica::{COMMAND_LIMIT, Upgrade};
use synod::runtime::scenario::Scenario;

/// The number of consecutive seeds that have every kind of service.
pub const SERVICES: u64 = 12;

pub fn scenario(seed: u64) -> Scenario {
    let mut random = Random::new(seed ^ 0x5eed);
    let command = [tiny, tiny, medium, sometimes_large, rarely_at_the_limit][random.below(5)];
    let value = [tiny, tiny, medium, sometimes_large][random.below(4)];
    let capacity = [0, 0, 8 << 10, 200 << 10, 3 << 20][random.below(5)];
    let initial = move || {
        let mut chain = Chain::default();
        chain.capacity = capacity;
        chain
    };
    let is_held = random.below(2) == 0;
    let hold = |upgrade: Upgrade| if is_held { upgrade.hold_until_confirmed() } else { upgrade };
    let scenario = match seed % SERVICES {
        0 => Scenario::in_memory(initial, command),
        // Postcard cannot describe these values.
        1 => return Scenario::in_memory(Shapes::default, shapes::command),
        2 => Scenario::checkable(initial, command),
        3 | 4 => Scenario::on_disk(initial, command),
        5 => Scenario::or_set(value),
        6 => Scenario::dynamo(if random.below(3) == 0 { sometimes_too_large } else { value }),
        7 => {
            let old = Scenario::in_memory(move || Narrow { chain: initial() }, move |number| narrow(command(number)));
            let new = Scenario::in_memory(move || Wide { urgent: 0, chain: initial() }, move |it| wide(command(it)));
            // Only CBOR needs no conversions.
            return old.upgrade(new, hold(Upgrade::to(1)));
        }
        8 => {
            let next = move || Next { converted_at: 0, chain: initial() };
            let edit = move |number: u64| Edit { is_new: number.is_multiple_of(50), command: command(number) };
            Scenario::in_memory(initial, command).upgrade(Scenario::in_memory(next, edit), hold(upgrade(is_held)))
        }
        9 => Scenario::on_disk(initial, command).upgrade(Scenario::on_disk(initial, command), hold(Upgrade::to(1))),
        _ => Scenario::locks(),
    };
    scenario.encoding(if random.below(4) == 0 { Encoding::Postcard } else { Encoding::Cbor })
}

fn tiny(number: u64) -> (u64, String) {
    command(number, [0, 10, 100, 600][number as usize % 4])
}

fn medium(number: u64) -> (u64, String) {
    let mut random = Random::new(number);
    let bound = 2 << random.below(14);
    command(number, random.below(bound))
}

fn sometimes_large(number: u64) -> (u64, String) {
    let mut random = Random::new(number);
    if random.below(24) == 0 { command(number, random.below(300_000)) } else { tiny(number) }
}

/// Dynamo has the same limit as a replica.
fn sometimes_too_large(number: u64) -> (u64, String) {
    if Random::new(number).below(50) == 0 { command(number, COMMAND_LIMIT) } else { tiny(number) }
}

/// Some of these commands are too large.
fn rarely_at_the_limit(number: u64) -> (u64, String) {
    let mut random = Random::new(number);
    if random.below(100) == 0 { command(number, COMMAND_LIMIT - random.below(100)) } else { tiny(number) }
}

/// The letters are random, so that a misplaced chunk changes the text.
fn command(number: u64, length: usize) -> (u64, String) {
    static LETTERS: LazyLock<String> = LazyLock::new(|| {
        let mut random = Random::new(0);
        (0..2 * COMMAND_LIMIT).map(|_| char::from(b'a' + random.below(26) as u8)).collect()
    });
    (number, LETTERS[Random::new(!number).below(COMMAND_LIMIT)..][..length].to_string())
}
